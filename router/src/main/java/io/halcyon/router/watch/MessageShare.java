package io.halcyon.router.watch;

import io.halcyon.proto.v1.WatchResponse;

/// Shortens the messages of a watch over many shards. A shard with a backlog sends full messages,
/// and nothing can be emitted before each shard has sent one, so a full buffer keeps only a share
/// of each. Stateless.
final class MessageShare {
  /// The approximate size of one message from a shard that has a backlog.
  static final int SHARD_MESSAGE_BYTES = 1 << 20;

  /// Up to this many lanes keep their messages whole, and more share that much.
  private static final int WHOLE_LANES_MAX = 16;

  private MessageShare() {}

  /// Returns the whole timestamps with which a message fills a lane's share, or the message itself
  /// if that leaves nothing out. The rest must be read again, from the result's resolved timestamp.
  static WatchResponse of(WatchResponse message, int lanes) {
    if (lanes <= WHOLE_LANES_MAX) {
      return message;
    }
    long left = (long) SHARD_MESSAGE_BYTES * WHOLE_LANES_MAX / lanes;
    for (int kept = 1; kept < message.getEventsCount(); kept++) {
      left -= message.getEvents(kept - 1).getSerializedSize();
      long last = message.getEvents(kept - 1).getTimestamp();
      if (left <= 0
          && last < message.getEvents(kept).getTimestamp()
          && last <= message.getResolvedTimestamp()) {
        return WatchResponse.newBuilder()
            .addAllEvents(message.getEventsList().subList(0, kept))
            .setResolvedTimestamp(last)
            .build();
      }
    }
    return message;
  }
}
