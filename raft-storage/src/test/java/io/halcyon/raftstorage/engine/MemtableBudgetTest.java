package io.halcyon.raftstorage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemtableBudgetTest {
  private static final int MIB = 1 << 20;
  private static final String VALUE = "v".repeat(16 * 1024);

  @TempDir Path directory;

  @Test
  void theLargestStoreIsFlushedAndNotTheOneBeingWritten() {
    var config = new StorageConfig(32 * MIB, 16 * MIB, 16 * MIB, 0, 0, 0, 2, 64, false);
    try (var environment = StorageEnvironment.open(config);
        var first = open(1, environment);
        var second = open(2, environment);
        var busy = open(3, environment)) {
      write(first, 6 * MIB);
      write(second, 4 * MIB);

      write(busy, 4 * MIB);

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
      String key = "k" + i;
      store.apply(1, i, StoreFixture.entry(1, entry -> StoreFixture.put(entry, key, 1, VALUE)));
    }
  }

  /// A flush that has begun counts.
  private static boolean isFlushed(ShardStore store) {
    return store.property("rocksdb.num-immutable-mem-table") > 0 || store.stats().sstBytes() > 0;
  }
}
