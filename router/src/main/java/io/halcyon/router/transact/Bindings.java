package io.halcyon.router.transact;

import io.halcyon.core.id.BoundAnswer;
import io.halcyon.core.id.RequestBinding;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.rpc.release.Levels;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import org.jspecify.annotations.Nullable;

/// Ties a transaction's request id to its role and request content with a fingerprint. The
/// fingerprint is committed as part of the stored response, and is checked when that response is
/// returned. Stateless.
final class Bindings {
  private Bindings() {}

  /// Returns the fingerprint of a program's steps. The label is excluded, because it may differ
  /// between retries.
  static RequestBinding ofProgram(long role, OneShotRequest request) {
    byte[] content = request.toBuilder().clearLabel().build().toByteArray();
    return RequestBinding.of(role, RequestBinding.Kind.PROGRAM, content);
  }

  /// Returns the fingerprint of an interactive transaction's anchor. Its commands are excluded,
  /// because each attempt reads other values and so may write others.
  static RequestBinding ofSession(long role, @Nullable Key anchor) {
    byte[] content = anchor == null ? new byte[0] : anchor.bytes();
    return RequestBinding.of(role, RequestBinding.Kind.SESSION, content);
  }

  /// Returns the response to store with a commit. It includes the fingerprint if the cluster
  /// version allows that, or if the client's own bytes could be mistaken for one.
  static Value seal(Transactions transactions, RequestBinding binding, Value answer) {
    int level = Levels.of(transactions.view().current().state());
    return level >= Levels.BOUND_REQUEST_IDS || BoundAnswer.isBound(answer.bytes())
        ? new Value(BoundAnswer.encode(binding, answer.bytes()), 0)
        : answer;
  }

  /// Returns a stored response without its fingerprint.
  static Value open(Value stored) {
    return new Value(BoundAnswer.answer(stored.bytes()), 0);
  }
}
