package io.halcyon.raftstorage.transport;

import org.jspecify.annotations.Nullable;

/// A message that is queued for sending.
///
/// @param size bytes of the body
/// @param deadlineNanos monotonic time at which a request fails
record Outgoing(
    MessageKind kind,
    int service,
    long id,
    PeerMessage body,
    int size,
    long deadlineNanos,
    @Nullable ReplyHandler handler) {

  static Outgoing plain(MessageKind kind, int service, long id, PeerMessage body) {
    return new Outgoing(kind, service, id, body, body.size(), Long.MAX_VALUE, null);
  }
}
