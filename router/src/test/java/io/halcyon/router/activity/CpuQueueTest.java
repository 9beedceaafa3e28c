package io.halcyon.router.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.WeightedTenant;
import io.halcyon.core.testing.Eventually;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.statement.CpuYield;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CpuQueueTest {
  private static final Tenant TENANT = new Tenant(1, 1);

  private final FakeClock clock = new FakeClock();
  private final BlockingQueue<Runnable> timers = new LinkedBlockingQueue<>();
  private final CpuQueue cpu =
      new CpuQueue(1, clock, WeightedTenant::of, (task, _) -> timers.add(task));
  private final CpuYield.Scheduler neighbour = cpu.of(new Tenant(2, 2));

  private void pass(long nanos) {
    clock.advance(Duration.ofNanos(nanos));
  }

  /// Returns a session that needs a slot at its next yield point.
  private CpuYield.Scheduler longStatement() {
    CpuYield.Scheduler session = cpu.of(TENANT);
    session.onYieldPoint();
    pass(CpuQueue.FREE_NANOS);
    session.onWait();
    return session;
  }

  @Test
  void theOnlyTenantTakesNoSlotUntilAnotherConnects() {
    neighbour.onSessionEnd();
    CpuYield.Scheduler session = longStatement();

    session.onYieldPoint();
    assertThat(cpu.queue().running()).isZero();
    var _ = cpu.of(new Tenant(3, 3));
    session.onYieldPoint();
    assertThat(cpu.queue().running()).isOne();
  }

  @Test
  void neitherWaitsNorEarlierStatementsMakeAStatementLong() {
    CpuYield.Scheduler session = longStatement();
    session.onStatementEnd();

    for (int i = 0; i < 10; i++) {
      session.onYieldPoint();
      assertThat(cpu.queue().running()).isZero();
      session.onWait();
      pass(CpuQueue.FREE_NANOS);
    }
  }

  @Test
  void aSlotIsHeldOnlyWhileTheStatementComputes() {
    CpuYield.Scheduler session = longStatement();

    session.onYieldPoint();
    assertThat(cpu.queue().running()).isOne();
    session.onWait();
    assertThat(cpu.queue().running()).isZero();
    session.onYieldPoint();
    assertThat(cpu.queue().running()).isOne();
    session.onStatementEnd();
    assertThat(cpu.queue().running()).isZero();
  }

  @Test
  void theEndOfAStatementReleasesItsSlotAndTheNextIsShortAgain() {
    StatementLog log = new StatementLog(clock, Duration.ofSeconds(1), _ -> {});
    Identity ann = new Identity("ann", "shop", 20_000, 7, true, AuditAndQuotaHook.NONE);
    CpuYield.use(longStatement());
    try {
      try (var _ = log.begin(ann, "SELECT long()", QueryTags.NONE, null)) {
        CpuYield.beforeBatch(1_000);
        assertThat(cpu.queue().running()).isOne();
      }

      CpuYield.beforeBatch(1_000);
      assertThat(cpu.queue().running()).isZero();
    } finally {
      CpuYield.use(null);
    }
  }

  @Test
  void aWaitThatIsNotAnnouncedLosesTheSlot() throws InterruptedException {
    CpuYield.Scheduler stuck = longStatement();
    CpuYield.Scheduler next = longStatement();
    stuck.onYieldPoint();
    Thread waiter = Thread.startVirtualThread(next::onYieldPoint);
    Eventually.isEqualTo("the waiting statements", cpu.queue()::waiting, 1);

    timers.take().run();
    assertThat(cpu.queue().waiting()).isOne();
    pass(CpuQueue.HELD_NANOS_MAX);
    timers.take().run();

    waiter.join();
    assertThat(timers).isEmpty();
  }
}
