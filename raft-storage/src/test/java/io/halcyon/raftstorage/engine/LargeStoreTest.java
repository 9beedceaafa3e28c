package io.halcyon.raftstorage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.TickerType;

/// What a read costs when the cache has nothing of its table.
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
        String prefix = "t" + table + "/";
        var rows =
            StoreFixture.entry(
                1,
                entry -> {
                  for (int row = 0; row < ROWS; row++) {
                    StoreFixture.put(entry, prefix + row, 1, "v");
                  }
                });
        store.apply(1, table, rows);
        store.flush();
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
    return environment.ticker(TickerType.BLOCK_CACHE_FILTER_BYTES_INSERT)
        + environment.ticker(TickerType.BLOCK_CACHE_INDEX_BYTES_INSERT);
  }
}
