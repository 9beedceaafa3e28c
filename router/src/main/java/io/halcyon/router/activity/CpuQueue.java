package io.halcyon.router.activity;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.tenant.FairQueue;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.WeightedTenant;
import io.halcyon.sql.statement.CpuYield;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Makes long statements take turns at the router's cores (docs/internals/fair-queuing.md).
///
/// A statement computes freely for {@link #FREE_NANOS}. After that it needs a slot at each
/// {@linkplain CpuYield yield point}. It gives the slot up after a time slice, before it waits for
/// anything, and when it ends. A slot that is held for much longer is revoked, so no wait that the
/// session fails to announce can stop the others.
///
/// Turns cost CPU time, so the only tenant of a router takes none.
///
/// Thread-safe.
public final class CpuQueue {
  static final long FREE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  static final long HELD_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  private final FairQueue queue;
  private final PhysicalClock clock;
  private final Function<Tenant, WeightedTenant> weights;
  private final ObjLongConsumer<Runnable> timer;
  private final AtomicBoolean revocationScheduled = new AtomicBoolean();
  private final Map<Tenant, Integer> sessionCounts = new ConcurrentHashMap<>();

  /// @param timer runs a task after some nanoseconds
  public CpuQueue(
      int cores,
      PhysicalClock clock,
      Function<Tenant, WeightedTenant> weights,
      ObjLongConsumer<Runnable> timer) {
    this.queue = new FairQueue(cores, Math.max(1, cores - 1), clock);
    this.clock = clock;
    this.weights = weights;
    this.timer = timer;
  }

  public FairQueue queue() {
    return queue;
  }

  /// Returns the scheduler of a new session.
  CpuYield.Scheduler of(Tenant tenant) {
    sessionCounts.merge(tenant, 1, Integer::sum);
    return new Turns(tenant);
  }

  /// An idle session counts, so that its next statement finds a core. Unary calls leave none.
  private boolean hasNeighbour(Tenant tenant) {
    queue.onShortWork(tenant);
    return sessionCounts.size() > 1 || queue.isShared();
  }

  private void scheduleRevocation() {
    if (queue.waiting() > 0 && revocationScheduled.compareAndSet(false, true)) {
      timer.accept(
          () -> {
            revocationScheduled.set(false);
            queue.revoke(HELD_NANOS_MAX);
            scheduleRevocation();
          },
          HELD_NANOS_MAX / 2);
    }
  }

  /// Owned by the session's thread.
  private final class Turns implements CpuYield.Scheduler {
    private final Tenant tenant;
    private FairQueue.@Nullable Ticket slot;
    // Whether the statement has passed a yield point since it last waited, and when.
    private boolean computing;
    private long sinceNanos;
    private long computedNanos;

    Turns(Tenant tenant) {
      this.tenant = tenant;
    }

    @Override
    public void onYieldPoint() {
      long now = clock.monotonicNanos();
      if (slot != null && now - sinceNanos < SLICE_NANOS) {
        return;
      }
      stop(now);
      if (computedNanos >= FREE_NANOS && hasNeighbour(tenant)) {
        slot = awaitSlot();
        now = clock.monotonicNanos();
      }
      computing = true;
      sinceNanos = now;
    }

    @Override
    public void onWait() {
      if (computing) {
        stop(clock.monotonicNanos());
      }
    }

    @Override
    public void onStatementEnd() {
      onWait();
      computedNanos = 0;
      queue.onShortWork(tenant);
    }

    @Override
    public void onSessionEnd() {
      onWait();
      sessionCounts.computeIfPresent(tenant, (_, count) -> count == 1 ? null : count - 1);
    }

    private void stop(long nowNanos) {
      if (computing) {
        computing = false;
        computedNanos += nowNanos - sinceNanos;
      }
      if (slot != null) {
        slot.close();
        slot = null;
      }
    }

    /// Returns null if the statement was cancelled meanwhile; its next check then fails it. A
    /// tenant has fewer sessions than may wait.
    private FairQueue.@Nullable Ticket awaitSlot() {
      CarrierScheduler.keepSpare();
      CompletableFuture<Boolean> granted = new CompletableFuture<>();
      FairQueue.Ticket ticket = queue.submit(weights.apply(tenant), _ -> granted.complete(true));
      if (ticket == null || granted.isDone()) {
        return ticket;
      }
      scheduleRevocation();
      if (OpenSession.awaitCancellable(
          () -> RunningStatement.during(Phase.QUEUE, granted::join),
          () -> granted.complete(false))) {
        return ticket;
      }
      ticket.close();
      return null;
    }
  }
}
