package io.halcyon.router.feed;

import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.FollowResponse;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.context.Client.ClientGone;

/// The response stream to the client of one change feed. Used by the feed's thread.
public interface ChangefeedSink {
  /// Sends a message; blocks while the client is slow.
  ///
  /// @param reservation the memory that the feed holds meanwhile
  /// @throws ClientGone if the client has disconnected, or has stalled while other requests need
  ///   that memory
  void send(FollowResponse response, MessageReservation reservation);

  /// Returns whether messages stay in this process, so that no event is too large.
  default boolean acceptsAnySize() {
    return false;
  }

  /// Completes the call: there is nothing left to follow.
  void complete();

  /// Ends the call with a failure.
  void fail(Failure failure);
}
