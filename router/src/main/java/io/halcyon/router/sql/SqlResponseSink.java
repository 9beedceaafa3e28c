package io.halcyon.router.sql;

import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.sql.context.Client.ClientGone;

/// The response stream to the client of one SQL session. Used by the session's thread.
public interface SqlResponseSink {
  /// Sends a message; blocks while the client is slow.
  ///
  /// @throws ClientGone if the client has disconnected
  void send(SqlResponse response);

  /// Lets the client send one more request.
  void requestNext();

  /// Makes {@link #send} throw from now on, including a call that is blocked. Callable from any
  /// thread.
  void abandon();

  /// Completes the call normally.
  void complete();

  /// Ends the call with a failure.
  void fail(Failure failure);
}
