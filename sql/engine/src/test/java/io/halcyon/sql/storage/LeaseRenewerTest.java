package io.halcyon.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LeaseRenewerTest {
  private static final Duration OFTEN = Duration.ofMillis(1);

  private final BlockingQueue<Thread> renewing = new LinkedBlockingQueue<>();
  private final List<Long> rounds = new CopyOnWriteArrayList<>();

  private boolean renewUntil(long last, long round) {
    rounds.add(round);
    renewing.add(Thread.currentThread());
    return round < last;
  }

  @Test
  void aFailedRenewalIsRepeatedWhileAnotherLeaseIsBlocked() throws InterruptedException {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    try (LeaseRenewer blocked = new LeaseRenewer();
        LeaseRenewer failing = new LeaseRenewer()) {
      blocked.start("blocked", OFTEN, _ -> renewing.add(Thread.currentThread()) && answer.join());
      var _ = renewing.take();
      failing.start(
          "failing",
          OFTEN,
          round -> {
            if (round == 1) {
              throw new HalcyonException(new Failure.Unavailable("no leader"));
            }
            return renewUntil(3, round);
          });

      renewing.take().join();
    } finally {
      answer.complete(false);
    }

    assertThat(rounds).containsExactly(2L, 3L);
  }

  @Test
  void neitherAnEarlyRenewalNorClosingWaitsForTheInterval() throws InterruptedException {
    Thread thread;
    try (LeaseRenewer renewer = new LeaseRenewer()) {
      renewer.start("rare", Duration.ofDays(1), round -> renewUntil(Long.MAX_VALUE, round));
      renewer.renewSoon();
      thread = renewing.take();
    }

    thread.join();

    assertThat(rounds).containsExactly(1L);
  }
}
