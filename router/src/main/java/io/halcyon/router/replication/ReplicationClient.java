package io.halcyon.router.replication;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Lsn;

/// The output to the client of a stream. Used by the session's thread; calls block while the client
/// is slow, and throw {@link io.halcyon.sql.context.Client.ClientGone} when it has left.
public interface ReplicationClient {
  /// Begins the stream, and passes the client's messages to the sender from now on.
  void begin(WalSender sender);

  void data(Lsn position, byte[] message);

  /// Reports that all transactions below a position have been sent.
  void keepalive(Lsn position, boolean wantsReply);

  void warn(SqlError warning);

  void flush();

  /// Closes the connection. Callable from any thread.
  void disconnect();
}
