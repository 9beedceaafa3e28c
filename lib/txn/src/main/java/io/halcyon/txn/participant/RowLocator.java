package io.halcyon.txn.participant;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Value;
import java.util.List;

/// Derives the keys of rows from their index entries; the protocol knows neither format.
@FunctionalInterface
public interface RowLocator {
  RowLocator NONE = (_, _) -> List.of();

  /// Returns the keys of those rows that this shard owns (R1). It reads nothing and does not throw.
  ///
  /// @param mapping of an {@link IndexJoin}
  /// @param entries all have a value
  List<Key> ownedRows(Value mapping, List<Row> entries);
}
