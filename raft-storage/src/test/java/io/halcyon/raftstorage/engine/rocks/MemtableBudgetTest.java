package io.halcyon.raftstorage.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StorageConfig;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.engine.StoreFixture;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemtableBudgetTest {
  private static final int MIB = 1 << 20;
  private static final String VALUE = "v".repeat(16 * 1024);

  @TempDir Path directory;

  @Test
  void theLargestStoreIsFlushedAndNotTheOneBeingWritten() {
    var config = new StorageConfig(128 * MIB, 64 * MIB, 64 * MIB, 0, 0, 0, 2, 64, false);
    try (var environment = StorageEnvironment.open(config);
        var first = open(1, environment);
        var second = open(2, environment);
        var busy = open(3, environment)) {
      write(first, 20 * MIB);
      write(second, 14 * MIB);

      // No further: until a flush ends its memory counts, and RocksDB's own limit may act too.
      for (int i = 1;
          Stream.of(first, second, busy).noneMatch(MemtableBudgetTest::isFlushed);
          i++) {
        put(busy, i);
      }

      assertThat(isFlushed(busy)).as("the store being written").isFalse();
      assertThat(isFlushed(second)).as("a smaller store").isFalse();
      assertThat(isFlushed(first)).as("the largest store").isTrue();
    }
  }

  private ShardStore open(int shard, StorageEnvironment environment) {
    return ShardStore.open(new ShardId(shard), directory.resolve("s" + shard), environment);
  }

  private static void write(ShardStore store, int bytes) {
    for (int i = 1; i <= bytes / VALUE.length(); i++) {
      put(store, i);
    }
  }

  private static void put(ShardStore store, int index) {
    store.apply(
        1, index, StoreFixture.entry(1, entry -> StoreFixture.put(entry, "k" + index, 1, VALUE)));
  }

  /// A flush that has begun counts.
  private static boolean isFlushed(ShardStore store) {
    return store.measurements().property("rocksdb.num-immutable-mem-table") > 0
        || store.measurements().stats().sstBytes() > 0;
  }
}
