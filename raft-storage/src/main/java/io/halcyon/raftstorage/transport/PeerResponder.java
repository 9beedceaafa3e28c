package io.halcyon.raftstorage.transport;

/// Sends the response to one request. Call exactly one method, from any thread.
public interface PeerResponder {
  void ok(PeerMessage body);

  /// @param detail a human-readable message; truncated to 1,024 characters
  void fail(String detail);
}
