package io.halcyon.node.repair;

import io.halcyon.core.config.Describe;
import java.time.Duration;

/// Settings of the scrubber, which verifies stored data in the background; prefix `node.scrub`.
public record ScrubConfig(
    @Describe(
            "Interval between scrubs. A scrub verifies all SST and log files, then compares "
                + "the replicas of the shards that the node leads; 0 disables both.")
        Duration every,
    @Describe(
            "Maximum average read rate of a scrub and of each replica comparison, in bytes "
                + "per second.")
        long bytesPerSecond) {
  public static final ScrubConfig DEFAULT = new ScrubConfig(Duration.ofHours(1), 16L << 20);

  public ScrubConfig {
    if (every.isNegative()) {
      throw new IllegalArgumentException("node.scrub.every must not be negative: " + every);
    }
    if (bytesPerSecond < 64 * 1024) {
      throw new IllegalArgumentException(
          "node.scrub.bytes-per-second = " + bytesPerSecond + " is less than 65536");
    }
  }
}
