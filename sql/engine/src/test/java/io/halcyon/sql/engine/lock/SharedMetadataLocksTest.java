package io.halcyon.sql.engine.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.InMemoryStorage;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A lease that runs out has its transactions' tables locked by another thread.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SharedMetadataLocksTest {
  private final InMemoryStorage storage = new InMemoryStorage();
  private final SharedMetadataLocks sharedLocks = new SharedMetadataLocks(storage);

  @Test
  void whatItLocksIsHeldUntilTheEnd() {
    assertThat(sharedLocks.register(List.of(1))).isTrue();
    sharedLocks.acquireAvailable();
    assertThat(sharedLocks.register(List.of(1))).isFalse();
    sharedLocks.close();
    assertThat(sharedLocks.register(List.of(1))).isTrue();
  }

  @Test
  void aTransactionEndsWhileThatThreadWaitsForTheCluster() throws InterruptedException {
    Semaphore asked = new Semaphore(0);
    Semaphore answered = new Semaphore(0);
    storage.keeping =
        () -> {
          asked.release();
          answered.acquireUninterruptibly();
        };
    var _ = sharedLocks.register(List.of(1));
    Thread lease = Thread.startVirtualThread(sharedLocks::acquireAvailable);
    asked.acquire();

    sharedLocks.close();

    answered.release();
    lease.join();
    assertThat(sharedLocks.register(List.of(1))).as("what came too late is given back").isTrue();
  }
}
