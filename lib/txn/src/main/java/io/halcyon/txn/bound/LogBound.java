package io.halcyon.txn.bound;

import io.halcyon.core.hlc.HlcTimestamp;

/// Tracks rule C1 for one replica: the timestamp bound B in the shard's log, the resulting
/// low-water mark, and the reads that the bound covers.
///
/// Every entry carries B = max(c, physical + lead), where c is the entry's greatest commit
/// timestamp. The leader of term t serves a read at r only after three steps, in this order. It
/// records r in the timestamp cache of term t. It applies every in-flight write at or below r on
/// those keys. It applies a B ≥ r from an entry of term ≤ t.
///
/// The low-water mark of t is the greatest B up to and including t's first entry. Term t writes
/// nothing at or below it. Any read that a deposed or paused leader still serves is therefore below
/// its successor's low-water mark, and the two leaders cannot contradict each other. The argument
/// does not rely on any clock.
///
/// | state | input | next state |
/// |---|---|---|
/// | follower | `applied` (any term) | follower; greatest B grows |
/// | follower, electing | `elected(t)` | electing in t: covers nothing, no low-water mark |
/// | electing in t | `applied` of term < t | electing in t; greatest B grows |
/// | electing in t | `applied` of term t | ready in t; low-water mark = greatest B so far |
/// | electing or ready in t | `applied` of term > t | unchanged; this B counts for later terms only |
/// | ready in t | `applied` of term ≤ t | ready in t; covers up to the greatest such B |
/// | any | `lostLeadership` | follower |
///
/// The caller must guarantee the following:
///
/// - The first entry of term t is empty, because a write in it would lie below its own B.
/// - No replica reports an entry that applies as a no-op because it was evaluated in another term
///   (S2).
/// - The caches of term t start empty at `elected(t)`.
///
/// {@link #next}, {@link #covers}, {@link #covered}, {@link #isReady}, {@link #term} and {@link
/// #lowWater} may be called by any thread and allocate nothing. The other methods must be called by
/// one thread at a time.
public final class LogBound {
  private static final long NOT_READY = Long.MIN_VALUE;

  private final long leadMillis;
  // Written under this object's lock, so that an apply cannot undo a loss of leadership.
  private long greatest;
  private volatile long term;
  private volatile long usable = NOT_READY;
  private volatile long lowWater = NOT_READY;

  /// @param leadMillis how far B runs ahead of physical time
  public LogBound(long leadMillis) {
    if (leadMillis <= 0) {
      throw new IllegalArgumentException("lead must be positive: " + leadMillis);
    }
    this.leadMillis = leadMillis;
  }

  /// Returns the B to put into an entry: `max(commitTs, physical + lead)`.
  ///
  /// B runs ahead of *physical* time, never of the HLC. Otherwise every failover would ratchet the
  /// HLC upwards.
  ///
  /// @param commitTs the entry's greatest commit timestamp; for an entry that only renews the
  ///   bound, the timestamp of the waiting read; otherwise 0
  public long next(long commitTs, long physicalMillis) {
    return Math.max(commitTs, HlcTimestamp.packMillis(physicalMillis + leadMillis));
  }

  /// Records an applied entry. Leaders and followers call this in log order, also during replay.
  ///
  /// @param entryTerm the term of the entry in the Raft log
  /// @param bound the entry's B
  public synchronized void applied(long entryTerm, long bound) {
    greatest = Math.max(greatest, bound);
    long own = term;
    if (own == 0 || entryTerm > own) {
      return;
    }
    if (usable != NOT_READY) {
      usable = Math.max(usable, bound);
    } else if (entryTerm == own) {
      lowWater = greatest;
      usable = greatest;
    }
  }

  /// Adopts the greatest B of a store that was opened or installed from a snapshot.
  public synchronized void restored(long bound) {
    greatest = Math.max(greatest, bound);
  }

  /// Starts leading in a term. The leader is not ready until the term's first entry is applied.
  public synchronized void elected(long electedTerm) {
    if (electedTerm <= 0) {
      throw new IllegalArgumentException("term must be positive: " + electedTerm);
    }
    lostLeadership();
    term = electedTerm;
  }

  /// Stops leading. No read is covered afterwards.
  public synchronized void lostLeadership() {
    term = 0;
    usable = NOT_READY;
    lowWater = NOT_READY;
  }

  /// Returns whether this replica leads and has applied the first entry of its own term.
  public boolean isReady() {
    return usable != NOT_READY;
  }

  /// Returns the mark at or below which nothing is written in the current term.
  ///
  /// @throws IllegalStateException if not {@link #isReady}; a caller that races with a loss of
  ///   leadership uses {@link #lowWater(long)}
  public long lowWater() {
    long mark = lowWater;
    if (mark == NOT_READY) {
      throw new IllegalStateException("the low-water mark is not known yet");
    }
    return mark;
  }

  /// Returns the low-water mark of term `inTerm`, or `Long.MAX_VALUE` (nothing may be written) if
  /// this replica does not lead in that term or is not ready in it.
  public long lowWater(long inTerm) {
    if (term != inTerm) {
      return Long.MAX_VALUE;
    }
    long mark = lowWater;
    return mark == NOT_READY || term != inTerm ? Long.MAX_VALUE : mark;
  }

  /// Returns whether a read at `readAt` is covered: the replica is ready and has applied a B ≥
  /// `readAt` from an entry of its own or an earlier term.
  ///
  /// The read must already be recorded in the same term's timestamp cache. If leadership may have
  /// changed since then, use {@link #covers(long, long)}.
  public boolean covers(long readAt) {
    return usable >= readAt;
  }

  /// Returns whether a read at `readAt` that began in term `inTerm` is covered in that term. If the
  /// term has changed, the caller must restart the read.
  public boolean covers(long inTerm, long readAt) {
    // A term never repeats, so checking it before and after ties `usable` to that term.
    return inTerm != 0 && term == inTerm && usable >= readAt && term == inTerm;
  }

  /// Returns the greatest timestamp that is covered in term `inTerm`; negative if none is, or if
  /// this replica does not lead in that term.
  public long covered(long inTerm) {
    if (inTerm == 0 || term != inTerm) {
      return NOT_READY;
    }
    long covered = usable;
    return term == inTerm ? covered : NOT_READY;
  }

  /// Returns the term in which this replica leads; 0 when it does not.
  public long term() {
    return term;
  }
}
