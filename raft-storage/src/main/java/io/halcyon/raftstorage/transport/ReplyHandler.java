package io.halcyon.raftstorage.transport;

/// Receives the outcome of one request. It is called exactly once, on the peer's event loop, and
/// must not block.
///
/// If the queue is full, the sending thread itself calls {@link #failed}.
public interface ReplyHandler {
  void received(byte[] body);

  void failed(PeerFailure failure);
}
