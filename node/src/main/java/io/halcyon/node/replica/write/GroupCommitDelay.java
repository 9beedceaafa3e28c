package io.halcyon.node.replica.write;

/// Implements the group commit delay: decides whether a busy shard's next entry waits for more
/// writers.
///
/// With one entry in flight, half of the writers are in it and the other half queue behind it. If
/// the next entry were proposed as soon as the first is applied, the two halves would alternate
/// forever. That doubles the number of entries, and an entry costs as much as tens of writes. So
/// the next entry waits until about as many writes are queued as there were recent writers, for at
/// most the longer of:
///
/// - half the last entry's latency, if there are many writers;
/// - the last entry's latency above the best recent latency. That excess is queueing for CPUs or
///   disks, which fewer entries relieve.
///
/// In a mixed workload, writers return gradually rather than at once, and each saved entry frees
/// CPU time for many reads. So while the average latency exceeds 1.5 times the best, a shard that
/// also serves reads waits longer, and for many writers.
///
/// A lone writer never waits, nor do a few writers on idle machines. This is the idea of
/// PostgreSQL's `commit_delay` and `commit_siblings`, after Helland et al., "Group Commit Timers
/// and High Volume Transaction Systems" (1987), with both measured instead of configured.
///
/// Owned by the shard's executor, except for {@link #servedRead}.
final class GroupCommitDelay {
  /// From this many writers on, an entry waits even on idle machines.
  private static final int WRITERS_MANY = 8;

  /// With each entry, the recent peak of writers and the average latency decay by one part in this
  /// many.
  private static final int DECAY = 8;

  /// With each entry, the best latency grows by one part in this many, in case the disk has become
  /// slower.
  private static final int BEST_DECAY = 256;

  /// An empirical weight; similar values do about equally well
  /// (docs/internals/read-write-path.md#batching).
  private static final int CONGESTION_WEIGHT = 5;

  private final long delayNanosMax;
  private final int entryOpsMax;
  private int proposedOps;
  private long proposedAt;
  private double writers;
  private long bestNanos = Long.MAX_VALUE / 2;
  private long deadline;

  /// The moving average of entry latency.
  private long averageNanos;

  /// The number of writes that the next entry waits for.
  private int expected;

  /// Whether the shard has served a read since the last entry completed.
  private volatile boolean servedRead;

  /// Whether an entry was proposed whose completion no run has seen yet.
  private boolean inFlight;

  /// @param delayNanosMax the longest delay; 0 disables it
  GroupCommitDelay(long delayNanosMax, int entryOpsMax) {
    this.delayNanosMax = delayNanosMax;
    this.entryOpsMax = entryOpsMax;
  }

  /// Records a read. Callable from any thread.
  void onRead() {
    if (!servedRead) {
      servedRead = true;
    }
  }

  void onProposed(int ops, long nowNanos) {
    proposedOps = ops;
    proposedAt = nowNanos;
    inFlight = true;
  }

  /// Records that no entry is in flight. Only the first call after an entry counts, and it must
  /// happen before that entry's writers can submit again.
  void onNoEntryInFlight(int queuedOps, long nowNanos) {
    if (!inFlight) {
      return;
    }
    inFlight = false;
    long took = nowNanos - proposedAt;
    bestNanos = Math.min(took, bestNanos + bestNanos / BEST_DECAY);
    writers = Math.max(Math.min(proposedOps + queuedOps, entryOpsMax), writers - writers / DECAY);
    long delayNanos = Math.max(took - bestNanos, writers < WRITERS_MANY ? 0 : took / 2);
    averageNanos += (took - averageNanos) / DECAY;
    expected = (int) writers - (int) writers / 8;
    long congestion = CONGESTION_WEIGHT * (averageNanos - bestNanos - bestNanos / 2);
    if (servedRead && writers >= 2 && congestion > delayNanos) {
      delayNanos = congestion;
      expected = Math.max(expected, WRITERS_MANY);
    }
    servedRead = false;
    deadline = nowNanos + Math.min(delayNanosMax, delayNanos);
  }

  /// Returns how long to delay the next entry while none is in flight; 0 for no delay.
  long waitNanos(int queuedOps, long nowNanos) {
    return queuedOps >= expected ? 0 : Math.max(0, deadline - nowNanos);
  }
}
