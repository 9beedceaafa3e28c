package io.halcyon.rpc;

import java.time.Duration;

/// Settings of the server side of batching streams.
///
/// @param frameBytes a frame of answers is sent when it has reached this size, in bytes
/// @param frameOps most answers in a frame
/// @param inFlightOpsMax most unanswered operations of one stream; more are answered `Overloaded`
/// @param inFlightBytesMax most bytes of bodies of unanswered operations of one stream
/// @param retryAfterMillis what an overloaded stream asks its peer to wait
/// @param convoyMax longest wait of an answer for those of gets that came in one frame; 0 for none
public record FrameServerConfig(
    int frameBytes,
    int frameOps,
    int inFlightOpsMax,
    long inFlightBytesMax,
    int retryAfterMillis,
    Duration convoyMax) {
  public static final FrameServerConfig DEFAULT =
      new FrameServerConfig(1024 * 1024, 4096, 65_536, 64L * 1024 * 1024, 50, Duration.ZERO);

  public FrameServerConfig {
    if (frameBytes < 1 || frameBytes > FrameMethods.FRAME_BYTES_MAX / 2) {
      throw new IllegalArgumentException(
          "FrameServerConfig.frameBytes out of range: " + frameBytes);
    }
    if (frameOps < 1 || inFlightOpsMax < 1 || inFlightBytesMax < 1 || retryAfterMillis < 0) {
      throw new IllegalArgumentException(
          "FrameServerConfig: frameOps, inFlightOpsMax and inFlightBytesMax must be at least"
              + " 1, retryAfterMillis at least 0");
    }
  }

  public FrameServerConfig withConvoyMax(Duration max) {
    return new FrameServerConfig(
        frameBytes, frameOps, inFlightOpsMax, inFlightBytesMax, retryAfterMillis, max);
  }
}
