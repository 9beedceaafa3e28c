package io.halcyon.node.replica.write;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.replica.state.EvaluationExecutors;
import java.util.concurrent.atomic.AtomicBoolean;

/// Decides when a shard's next entry may be proposed, and wakes the shard after a {@link
/// GroupCommitDelay}. Writes accumulate while entries are in flight, so a busy shard fills its
/// entries and a lone write is proposed at once.
///
/// Owned by the shard's executor, unless a method states otherwise.
public final class GroupCommitPacer {
  private final ReplicaConfig config;
  private final PhysicalClock clock;
  private final EvaluationExecutors.Scheduler scheduler;
  private final Backlog backlog;
  private final Runnable flush;
  private final GroupCommitDelay delay;
  private final AtomicBoolean delayScheduled = new AtomicBoolean();

  /// @param flush starts a run of the shard's executor
  public GroupCommitPacer(
      ReplicaConfig config,
      PhysicalClock clock,
      EvaluationExecutors.Scheduler scheduler,
      Backlog backlog,
      Runnable flush) {
    this.config = config;
    this.clock = clock;
    this.scheduler = scheduler;
    this.backlog = backlog;
    this.flush = flush;
    this.delay = new GroupCommitDelay(config.gatheringMax().toNanos(), config.entryOpsMax());
  }

  /// Returns whether the limit of entries in flight allows another.
  public boolean allowsEntry(int inFlight) {
    return inFlight < config.entriesInFlightMax();
  }

  /// Returns whether to wait for more writes, and schedules a run for the end of the wait.
  public boolean delaysEntry(int queued) {
    if (backlog.bytes() >= config.entryBytesMax()) {
      return false;
    }
    long wait = delay.waitNanos(queued, clock.monotonicNanos());
    if (wait > 0 && delayScheduled.compareAndSet(false, true)) {
      scheduler.schedule(
          () -> {
            delayScheduled.set(false);
            flush.run();
          },
          wait);
    }
    return wait > 0;
  }

  /// See {@link GroupCommitDelay#onNoEntryInFlight}.
  public void onNoEntryInFlight(int queued) {
    delay.onNoEntryInFlight(queued, clock.monotonicNanos());
  }

  void onProposed(int ops, long nowNanos) {
    delay.onProposed(ops, nowNanos);
  }

  /// Records an entry's latency from its proposal to its outcome. Callable from any thread.
  void recordLatency(long nanos) {
    backlog.recordLatency(nanos);
  }

  /// Records that the shard is serving reads. Callable from any thread.
  public void onRead() {
    delay.onRead();
  }
}
