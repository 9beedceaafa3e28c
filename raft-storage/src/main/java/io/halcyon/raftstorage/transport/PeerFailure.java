package io.halcyon.raftstorage.transport;

/// The reason why a request to a peer got no reply.
public sealed interface PeerFailure {
  /// The request never left this process: no connection in time, or the queue was full.
  record NotSent(String detail) implements PeerFailure {}

  /// The request may or may not have been processed: the connection broke or the reply is overdue.
  record Lost(String detail) implements PeerFailure {}

  /// The peer's service responded with a failure.
  record Refused(String detail) implements PeerFailure {}

  String detail();
}
