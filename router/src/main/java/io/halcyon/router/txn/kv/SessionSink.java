package io.halcyon.router.txn.kv;

import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.TxnResponse;

/// The response stream of a transaction session. Called only on the session's strand.
public interface SessionSink {
  void send(TxnResponse response);

  /// Lets the client send one more request.
  void requestNext();

  /// Completes the stream normally, after all responses are sent.
  void complete();

  void end(Failure failure);
}
