package io.halcyon.router.txn.kv;

import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.idempotency.StoredResponse;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import org.jspecify.annotations.Nullable;

/// Ties a transaction's request id to its role and request content with a fingerprint. The
/// fingerprint is committed as part of the stored response, and is checked when that response is
/// returned. Stateless.
final class TxnFingerprints {
  private TxnFingerprints() {}

  /// Returns the fingerprint of a program's steps. The label is excluded, because it may differ
  /// between retries.
  static RequestFingerprint ofProgram(long role, OneShotRequest request) {
    byte[] content = request.toBuilder().clearLabel().build().toByteArray();
    return RequestFingerprint.of(role, RequestFingerprint.Kind.PROGRAM, content);
  }

  /// Returns the fingerprint of an interactive transaction's anchor. Its commands are excluded,
  /// because each attempt reads other values and so may write others.
  static RequestFingerprint ofSession(long role, @Nullable Key anchor) {
    byte[] content = anchor == null ? new byte[0] : anchor.bytes();
    return RequestFingerprint.of(role, RequestFingerprint.Kind.SESSION, content);
  }

  /// Returns the response to store with a commit, which includes the fingerprint.
  static Value attach(RequestFingerprint fingerprint, Value answer) {
    return new Value(StoredResponse.encode(fingerprint, answer.bytes()), 0);
  }

  /// Returns a stored response without its fingerprint.
  static Value strip(Value stored) {
    return new Value(StoredResponse.response(stored.bytes()), 0);
  }
}
