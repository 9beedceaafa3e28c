package io.halcyon.rpc;

import java.time.Duration;

/// Settings of a channel to a server.
///
/// @param messageBytesMax largest message accepted, in bytes
/// @param keepAlive how long a silent connection with calls in progress may last before it is
///   probed
/// @param keepAliveTimeout how long the probe may stay unanswered before the connection is given up
/// @param windowBytes what a server may send on a call beyond what has been asked for
public record ChannelConfig(
    int messageBytesMax, Duration keepAlive, Duration keepAliveTimeout, int windowBytes) {
  public static final ChannelConfig DEFAULT =
      new ChannelConfig(
          FrameMethods.FRAME_BYTES_MAX + 1024,
          Duration.ofSeconds(10),
          Duration.ofSeconds(5),
          4 << 20);

  /// A small flow-control window, for many streams that may each stall.
  public static final ChannelConfig NARROW =
      new ChannelConfig(
          DEFAULT.messageBytesMax, DEFAULT.keepAlive, DEFAULT.keepAliveTimeout, 256 << 10);

  public ChannelConfig {
    if (messageBytesMax < 1024) {
      throw new IllegalArgumentException(
          "ChannelConfig.messageBytesMax must be at least 1024: " + messageBytesMax);
    }
    if (keepAlive.compareTo(Duration.ZERO) <= 0 || keepAliveTimeout.compareTo(Duration.ZERO) <= 0) {
      throw new IllegalArgumentException(
          "ChannelConfig.keepAlive and keepAliveTimeout must be positive");
    }
  }
}
