package io.halcyon.txn.participant;

import io.halcyon.txn.bound.LogBound;

/// A view of the log bound (rule C1) for one term of a shard's leader.
public interface TermBound {
  /// Returns the low-water mark, at or below which this term writes, prepares and decides nothing.
  /// Returns `Long.MAX_VALUE` if the term has ended or is not ready.
  long lowWater();

  /// Returns whether a read at `readAt` that is recorded in this term's timestamp cache may be
  /// served.
  boolean covers(long readAt);

  /// Returns the view of `bound` in `term`.
  static TermBound of(LogBound bound, long term) {
    return new TermBound() {
      @Override
      public long lowWater() {
        return bound.lowWater(term);
      }

      @Override
      public boolean covers(long readAt) {
        return bound.covers(term, readAt);
      }
    };
  }
}
