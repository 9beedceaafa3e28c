package io.halcyon.sql.catalog.store;

import io.halcyon.sql.value.Lsn;

/// A table that a subscription writes, with the state of its initial copy. Immutable.
///
/// @param table the local table's id
/// @param snapshotLsn the copy contains exactly the source transactions whose finish LSN is lower;
///   0 if nothing was copied
/// @param rowsEstimated negative if unknown
public record SubscribedTable(
    int table, boolean copied, Lsn snapshotLsn, long rows, long bytes, long rowsEstimated) {
  /// Returns whether the changes of a source transaction are yet to be applied to the table.
  public boolean lacks(Lsn finishLsn) {
    return copied && finishLsn.compareTo(snapshotLsn) >= 0;
  }
}
