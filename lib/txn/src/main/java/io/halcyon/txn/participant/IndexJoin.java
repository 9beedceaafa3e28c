package io.halcyon.txn.participant;

import io.halcyon.txn.record.Value;

/// Asks a shard to also return the rows of the index entries that it reads, if it owns those rows
/// (docs/internals/read-write-path.md#index-joins-at-the-shard). The shard may omit any row.
///
/// @param mapping describes to the shard's {@link RowLocator} how to derive a row's key from an
///   entry
/// @param rowsMax the maximum number of entries to join, counted from the first
/// @param entriesMax a shard that finds more entries joins none
public record IndexJoin(Value mapping, int rowsMax, int entriesMax) {
  public IndexJoin(Value mapping, int rowsMax) {
    this(mapping, rowsMax, Integer.MAX_VALUE);
  }
}
