package io.halcyon.sql.access;

import io.halcyon.sql.value.Batch;
import java.util.BitSet;

/// Locks rows of one table that a statement has read. Owned by the session's thread.
public interface RowLocker {

  /// Locks rows, which are as wide as the relation.
  Locked lock(Batch rows);

  /// From now on other statements may run between two calls. Rows that these change are left out.
  void detach();

  /// The rows that were neither skipped nor are gone.
  ///
  /// @param rows as they are now
  /// @param places where each was among those that were to be locked
  /// @param changed those of `rows` that are not as they were read
  record Locked(Batch rows, int[] places, BitSet changed) {}
}
