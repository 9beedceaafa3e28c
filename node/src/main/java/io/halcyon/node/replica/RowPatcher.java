package io.halcyon.node.replica;

import io.halcyon.sql.table.RowPatch;
import io.halcyon.txn.participant.Patcher;
import io.halcyon.txn.record.Value;
import org.jspecify.annotations.Nullable;

/// Patches are those of SQL's rows. Stateless.
final class RowPatcher implements Patcher {
  @Override
  public @Nullable Value patched(Value row, Value patch) {
    byte[] patched = RowPatch.apply(row.bytes(), patch.bytes());
    return patched == null ? null : new Value(patched, row.expiresAtMillis());
  }

  @Override
  public boolean goesAlone(Value row) {
    return RowPatch.isWhole(row.bytes());
  }
}
