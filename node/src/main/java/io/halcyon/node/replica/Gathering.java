package io.halcyon.node.replica;

/// Decides whether a busy shard's next entry waits for more writers.
///
/// With one entry under way, half of the writers are in it and the other half queue up behind it;
/// if the next entry left as soon as the first is applied, the two halves would take turns for
/// ever, at twice the entries, and an entry costs as much as tens of writes. So the next one waits
/// until about as many writes are queued as there were writers of late, for at most the longer of
///
/// - half the time that the last entry took, if the writers are many;
/// - what it took longer than entries do at best: it has queued for processors or disks then, and
///   fewer entries are the cure.
///
/// Beside reads, writers do not come back at once but by and by, and each entry saved is processor
/// time for many reads. So while entries usually take half as long again as at best, those of a
/// shard that is being read wait longer, and for many writers.
///
/// Whoever writes alone never waits, nor do few writers on idle machines. This is the idea of
/// PostgreSQL's `commit_delay` and `commit_siblings`, after Helland et al., "Group Commit Timers
/// and High Volume Transaction Systems" (1987), with both measured instead of configured.
///
/// Owned by the proposer's turn, but for {@link #read}.
final class Gathering {
  /// From so many writers on, they wait for each other on idle machines, too.
  private static final int WRITERS_MANY = 8;

  /// With each entry the most writers, and the times, of late count this part less.
  private static final int FADING = 8;

  /// With each entry the best time of late grows by this part, in case the disk has become slower.
  private static final int BEST_FADING = 256;

  /// One of several weights that did about equally well with 32 clients on two cores
  /// (docs/internals/read-write-path.md#batching).
  private static final int CONGESTION_WEIGHT = 5;

  private final long delayNanosMax;
  private final int entryOpsMax;
  private int proposedOps;
  private long proposedAt;
  private double writers;
  private long bestNanos = Long.MAX_VALUE / 2;
  private long deadline;

  /// How long entries have taken of late, on average.
  private long usualNanos;

  /// For how many writes the next entry waits.
  private int expected;

  /// Whether the shard has been read since the last entry landed.
  private volatile boolean read;

  /// Whether an entry has been proposed whose end no turn has seen yet.
  private boolean underWay;

  /// @param delayNanosMax bound of a wait; 0 never waits
  Gathering(long delayNanosMax, int entryOpsMax) {
    this.delayNanosMax = delayNanosMax;
    this.entryOpsMax = entryOpsMax;
  }

  /// Takes note of a read; any thread.
  void read() {
    if (!read) {
      read = true;
    }
  }

  void proposed(int ops, long nowNanos) {
    proposedOps = ops;
    proposedAt = nowNanos;
    underWay = true;
  }

  /// Takes note that no entry is under way. Only the first call after one counts, which must come
  /// before its writers can be back.
  void landed(int queuedOps, long nowNanos) {
    if (!underWay) {
      return;
    }
    underWay = false;
    long took = nowNanos - proposedAt;
    bestNanos = Math.min(took, bestNanos + bestNanos / BEST_FADING);
    writers = Math.max(Math.min(proposedOps + queuedOps, entryOpsMax), writers - writers / FADING);
    long patience = Math.max(took - bestNanos, writers < WRITERS_MANY ? 0 : took / 2);
    usualNanos += (took - usualNanos) / FADING;
    expected = (int) writers - (int) writers / 8;
    long congestion = CONGESTION_WEIGHT * (usualNanos - bestNanos - bestNanos / 2);
    if (read && writers >= 2 && congestion > patience) {
      patience = congestion;
      expected = Math.max(expected, WRITERS_MANY);
    }
    read = false;
    deadline = nowNanos + Math.min(delayNanosMax, patience);
  }

  /// Returns for how long to wait before the next entry while nothing is under way; 0 not to.
  long waitNanos(int queuedOps, long nowNanos) {
    return queuedOps >= expected ? 0 : Math.max(0, deadline - nowNanos);
  }
}
