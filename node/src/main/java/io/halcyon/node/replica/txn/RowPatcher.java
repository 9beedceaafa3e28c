package io.halcyon.node.replica.txn;

import io.halcyon.sql.encoding.RowPatch;
import io.halcyon.txn.participant.Patcher;
import io.halcyon.txn.record.Value;
import org.jspecify.annotations.Nullable;

/// Applies pushed-down SQL updates ({@link RowPatch}) to stored rows for the participant.
/// Stateless.
final class RowPatcher implements Patcher {
  static {
    Thread.ofPlatform().name("load-sql-functions").daemon().start(RowPatch::warmUp);
  }

  @Override
  public @Nullable Value patched(Value row, Value patch) {
    byte[] patched = RowPatch.apply(row.bytes(), patch.bytes());
    return patched == null ? null : new Value(patched, row.expiresAtMillis());
  }

  @Override
  public @Nullable Value response(Value row, Value patch) {
    byte[] answer = RowPatch.returnedValues(row.bytes(), patch.bytes());
    return answer == null ? null : new Value(answer, 0);
  }

  @Override
  public boolean allowsBlindDelete(Value row) {
    return RowPatch.isFullyInline(row.bytes());
  }
}
