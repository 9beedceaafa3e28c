package io.halcyon.txn.cache;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.Span;
import org.jspecify.annotations.Nullable;

/// Records the reads that a leader has served in one term, for rules C1 and T1.
public interface ReadCache {
  /// Records that `key` is about to be read at `readAt`.
  ///
  /// @param reader null for a non-transactional read
  void recordRead(Key key, long readAt, @Nullable Owner reader);

  /// Records that all of `span` is about to be read at `readAt`.
  void recordRead(Span span, long readAt, @Nullable Owner reader);

  /// Returns a timestamp at or above every recorded read of `key` by other transactions.
  ///
  /// @param writer the transaction whose own reads are ignored
  /// @param atLeast the minimum result; a higher value lets the lookup skip more reads
  long latest(Key key, Owner writer, long atLeast);
}
