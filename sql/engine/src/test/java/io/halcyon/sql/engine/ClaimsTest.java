package io.halcyon.sql.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A lease that runs out has its transactions' tables locked by another thread.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClaimsTest {
  private final InMemoryStorage storage = new InMemoryStorage();
  private final Claims claims = new Claims(storage);

  @Test
  void whatItLocksIsHeldUntilTheEnd() {
    assertThat(claims.want(List.of(1))).isTrue();
    claims.lockFree();
    assertThat(claims.want(List.of(1))).isFalse();
    claims.close();
    assertThat(claims.want(List.of(1))).isTrue();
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
    var _ = claims.want(List.of(1));
    Thread lease = Thread.startVirtualThread(claims::lockFree);
    asked.acquire();

    claims.close();

    answered.release();
    lease.join();
    assertThat(claims.want(List.of(1))).as("what came too late is given back").isTrue();
  }
}
