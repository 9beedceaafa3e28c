package io.halcyon.sql.access;

import io.halcyon.sql.value.Batch;
import java.util.BitSet;

/// Locks rows of one table that a statement has read. Owned by the session's thread.
public interface RowLocker {

  /// Locks rows, which are as wide as the relation.
  Locked lock(Batch rows);

  /// The locked rows, excluding skipped and deleted rows.
  ///
  /// @param rows the current versions of the rows
  /// @param places the index of each row in the input batch
  /// @param changed marks the `rows` that have changed since they were read
  record Locked(Batch rows, int[] places, BitSet changed) {}
}
