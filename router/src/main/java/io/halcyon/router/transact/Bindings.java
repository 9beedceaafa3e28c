package io.halcyon.router.transact;

import io.halcyon.core.id.BoundAnswer;
import io.halcyon.core.id.RequestBinding;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.rpc.release.Levels;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import org.jspecify.annotations.Nullable;

/// Binds the request ids of transactions to their role and request. The binding is committed as
/// part of the remembered answer and checked when that comes back. Stateless.
final class Bindings {
  private Bindings() {}

  /// Binds a program by its steps; its label may differ between tries.
  static RequestBinding ofProgram(long role, OneShotRequest request) {
    byte[] content = request.toBuilder().clearLabel().build().toByteArray();
    return RequestBinding.of(role, RequestBinding.Kind.PROGRAM, content);
  }

  /// Binds an interactive transaction by its anchor. Its statements are no part of the request:
  /// each attempt reads other values, and so may write others.
  static RequestBinding ofSession(long role, @Nullable Key anchor) {
    byte[] content = anchor == null ? new byte[0] : anchor.bytes();
    return RequestBinding.of(role, RequestBinding.Kind.SESSION, content);
  }

  /// Returns the answer to commit: with its binding if the cluster's level allows it, or if the
  /// client's own bytes would be taken for one.
  static Value seal(Transactions transactions, RequestBinding binding, Value answer) {
    int level = Levels.of(transactions.view().current().state());
    return level >= Levels.BOUND_REQUEST_IDS || BoundAnswer.isBound(answer.bytes())
        ? new Value(BoundAnswer.encode(binding, answer.bytes()), 0)
        : answer;
  }

  /// Returns a remembered answer without its binding.
  static Value open(Value stored) {
    return new Value(BoundAnswer.answer(stored.bytes()), 0);
  }
}
