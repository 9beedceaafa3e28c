package io.halcyon.txn.participant;

import io.halcyon.txn.record.Value;

/// Asks a shard to follow the index entries that it reads to those of their rows that it owns
/// (docs/internals/read-write-path.md#index-joins-at-the-shard). The shard may leave out any row.
///
/// @param mapping tells the shard's {@link RowLocator} how an entry names its row
/// @param rowsMax only the first so many entries are followed
/// @param entriesMax a shard that finds more entries follows none
public record IndexJoin(Value mapping, int rowsMax, int entriesMax) {
  public IndexJoin(Value mapping, int rowsMax) {
    this(mapping, rowsMax, Integer.MAX_VALUE);
  }
}
