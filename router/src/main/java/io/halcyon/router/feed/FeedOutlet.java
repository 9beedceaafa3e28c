package io.halcyon.router.feed;

import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.FollowResponse;
import io.halcyon.rpc.room.Share;
import io.halcyon.sql.context.Client.ClientGone;

/// The way back to the client of one feed. Used by the feed's thread.
public interface FeedOutlet {
  /// Sends a message; waits while the client is slow.
  ///
  /// @param share what the feed holds meanwhile
  /// @throws ClientGone if it is no more, or has stalled while others lack that room
  void send(FollowResponse response, Share share);

  /// Ends the call: there is nothing left to follow.
  void complete();

  /// Ends the call with a failure.
  void fail(Failure failure);
}
