package io.halcyon.raftstorage.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StorageConfig;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.engine.StoreFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.TickerType;

/// A large transaction's intents must not hold up the other writes of their store.
class WriteStallTest {
  @TempDir Path directory;

  @Test
  void writesAreDelayedBeforeTheyAreStoppedWhenFlushesFallBehind() throws IOException {
    var slowDisk = new StorageConfig(8 << 20, 8 << 20, 128 << 10, 0, 0, 256 << 10, 2, 64, true);
    try (var environment = StorageEnvironment.open(slowDisk);
        var store = ShardStore.open(new ShardId(1), directory, environment)) {
      Path log = directory.resolve("LOG");
      for (int i = 1; i < 1000 && !Files.readString(log).contains("writes because"); i++) {
        putIntent(store, i, 16 << 10);
      }

      assertThat(log).content().contains("Stalling writes").doesNotContain("Stopping writes");
    }
  }

  @Test
  void lookupsOfKeysWithoutIntentsAreAnsweredByFilters() {
    try (var environment = StorageEnvironment.open(StorageConfig.DEFAULT);
        var store = ShardStore.open(new ShardId(1), directory, environment)) {
      for (int i = 1; i <= 100; i++) {
        putIntent(store, i, 10);
      }
      store.flush();

      for (int i = 1; i < 100; i++) {
        assertThat(store.intent(new byte[] {1, (byte) i, 1})).isNull();
      }

      assertThat(environment.rocks().ticker(TickerType.BLOOM_FILTER_USEFUL)).isGreaterThan(90);
    }
  }

  private static void putIntent(ShardStore store, int index, int bytes) {
    byte[] intent = new byte[bytes];
    Randomness.seeded(index).nextBytes(intent);
    store.apply(
        1,
        index,
        StoreFixture.entry(1, entry -> entry.putIntent(new byte[] {1, (byte) index}, intent)));
  }
}
