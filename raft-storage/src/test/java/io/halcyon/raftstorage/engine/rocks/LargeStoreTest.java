package io.halcyon.raftstorage.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Eventually;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StorageConfig;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.engine.StoreFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.TickerType;

/// What reads and writes cost in a store of many tables.
class LargeStoreTest {
  private static final int TABLES = 5;
  private static final int ROWS = 50_000;

  @TempDir Path directory;

  @Test
  @Timeout(120)
  void aReadLoadsOnlyAPieceOfItsTablesFilterAndIndex() {
    try (var environment = StorageEnvironment.open(StorageConfig.DEFAULT);
        var store = ShardStore.open(StoreFixture.SHARD, directory, environment)) {
      for (int table = 1; table <= TABLES; table++) {
        write(store, table, ROWS);
      }
    }

    // Those of the first level are loaded when the store is opened; a compaction is due.
    long loaded = 0;
    while (loaded == 0) {
      loaded = loadedByOneRead();
    }

    assertThat(loaded).isLessThan(16 * 1024);
  }

  private long loadedByOneRead() {
    try (var environment = StorageEnvironment.open(StorageConfig.DEFAULT);
        var store = ShardStore.open(StoreFixture.SHARD, directory, environment)) {
      long before = loaded(environment);
      assertThat(store.newest(StoreFixture.bytes("t1/7"))).isNotNull();
      return loaded(environment) - before;
    }
  }

  private static long loaded(StorageEnvironment environment) {
    return environment.rocks().ticker(TickerType.BLOCK_CACHE_FILTER_BYTES_INSERT)
        + environment.rocks().ticker(TickerType.BLOCK_CACHE_INDEX_BYTES_INSERT);
  }

  /// As in a restore of pairs into a cluster that has a catalog, whose keys lie behind them all.
  @Test
  @Timeout(120)
  void ascendingKeysAreWrittenOnceEvenIfOtherKeysSortAfterThem() {
    try (var environment = StorageEnvironment.open(StorageConfig.DEFAULT);
        var store = ShardStore.open(StoreFixture.SHARD, directory, environment)) {
      store.apply(1, 1, StoreFixture.entry(1, entry -> StoreFixture.put(entry, "z", 1, "v")));
      for (int table = 10; table < 50; table++) {
        write(store, table, 1_000);
        Eventually.holds(
            "the compactions end",
            () ->
                store.measurements().property("rocksdb.compaction-pending") == 0
                    && store.measurements().property("rocksdb.num-running-compactions") == 0);
      }

      assertThat(environment.rocks().ticker(TickerType.COMPACT_WRITE_BYTES))
          .isLessThan(environment.rocks().ticker(TickerType.FLUSH_WRITE_BYTES) / 4);
    }
  }

  private static void write(ShardStore store, int table, int count) {
    var rows =
        StoreFixture.entry(
            1,
            entry -> {
              for (int row = 0; row < count; row++) {
                StoreFixture.put(entry, "t" + table + "/" + row, 1, "v");
              }
            });
    store.apply(1, table, rows);
    store.flush();
  }
}
