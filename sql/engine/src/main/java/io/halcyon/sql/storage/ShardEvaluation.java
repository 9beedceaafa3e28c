package io.halcyon.sql.storage;

import io.halcyon.sql.encoding.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Has the shards evaluate plan fragments at a transaction's snapshot.
public interface ShardEvaluation {
  /// Returns whether {@link #scanAtShards} can read a range.
  boolean canScanAtShards(KeyRange range);

  /// Has the shards evaluate a fragment over the first range. The fragment joins it with the other
  /// ranges, and all count as read.
  ///
  /// @param fragment an encoded {@link io.halcyon.sql.fragment.Fragment}
  /// @param writes all buffered writes in the ranges, in key order. The shards ignore the stored
  ///   rows of these keys, and evaluate the values that are given
  ShardScan scanAtShards(List<KeyRange> ranges, byte[] fragment, List<WritePage.Write> writes);

  /// Like the other `scanAtShards`, for a range without buffered writes.
  ///
  /// @param part as in {@link KeyRange}
  default ShardScan scanAtShards(
      byte[] start, byte[] end, byte @Nullable [] part, byte[] fragment) {
    return scanAtShards(List.of(new KeyRange(start, end, part)), fragment, List.of());
  }
}
