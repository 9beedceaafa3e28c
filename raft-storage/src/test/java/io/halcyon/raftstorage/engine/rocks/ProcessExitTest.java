package io.halcyon.raftstorage.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.testing.ChildJvm;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StorageConfig;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.engine.StoreFixture;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.TickerType;

/// RocksDB joins its threads when the process exits. One that attaches to the JVM at that time
/// blocks forever, so a failed node would neither serve nor be restarted.
class ProcessExitTest {
  private static final int EXIT_CODE = 3;

  @Test
  void aProcessExitsWhileItsStoresCompact(@TempDir Path directory) throws Exception {
    ChildJvm.Result result =
        ChildJvm.of(Compacting.class)
            .options("--enable-native-access=ALL-UNNAMED")
            .arguments(directory.toString())
            .run();

    assertThat(result.output().lines()).contains("threads attached by compactions: 0");
    assertThat(result.exitCode()).isEqualTo(EXIT_CODE);
  }

  /// The hang is a race, so this also counts its cause: the JVM counts an attached thread as a
  /// started one.
  static final class Compacting {
    private static final int STORES = 4;

    private Compacting() {}

    public static void main(String[] arguments) throws InterruptedException {
      var environment =
          StorageEnvironment.open(
              new StorageConfig(8 << 20, 8 << 20, 128 << 10, 0, 0, 0, 2, 64, true));
      var flushes = new CountDownLatch(10 * STORES);
      for (int shard = 1; shard <= STORES; shard++) {
        var store =
            ShardStore.open(new ShardId(shard), Path.of(arguments[0], "s" + shard), environment);
        Thread.ofPlatform().daemon().start(() -> writeAndFlush(store, flushes));
      }
      flushes.await();

      ThreadMXBean threads = ManagementFactory.getThreadMXBean();
      long started = threads.getTotalStartedThreadCount();
      for (int i = 0; i < STORES; i++) {
        awaitCompaction(environment);
      }
      long attached = threads.getTotalStartedThreadCount() - started;
      System.out.println("threads attached by compactions: " + attached);
      System.exit(EXIT_CODE);
    }

    private static void writeAndFlush(ShardStore store, CountDownLatch flushes) {
      for (int index = 1; ; index++) {
        store.apply(
            1,
            index,
            StoreFixture.entry(1, entry -> entry.putIntent(new byte[] {1, 1}, new byte[10])));
        store.flush();
        flushes.countDown();
      }
    }

    private static void awaitCompaction(StorageEnvironment environment)
        throws InterruptedException {
      long before = environment.rocks().ticker(TickerType.COMPACT_WRITE_BYTES);
      while (environment.rocks().ticker(TickerType.COMPACT_WRITE_BYTES) == before) {
        Thread.sleep(10);
      }
    }
  }
}
