package io.halcyon.node.placement;

import io.halcyon.core.config.Describe;
import java.time.Duration;

/// Settings of the placement of replicas, prefix `node.placement`; those of the node that leads the
/// system shard count, but for the limits of bandwidth, which each node keeps for what it receives.
public record PlacementConfig(
    @Describe(
            "After being down for so long a node is taken for lost, and its replicas are placed"
                + " on others; 0 never does.")
        Duration lostAfter,
    @Describe("Replicas that may be on their way at a time, in the whole cluster.") int movesMax,
    @Describe("Whether replicas move to even out load and zones; false only repairs.")
        boolean balance,
    @Describe(
            "When a shard has been much busier than the others for so long, some of its virtual"
                + " nodes move to the idlest one; 0 never moves any.")
        Duration loadAfter,
    @Describe(
            "Limit of what a node fetches for replicas that move from a node that is up; 0 for none.")
        long moveBytesPerSecond,
    @Describe(
            "Limit of what a node fetches for replicas that are lost, damaged or behind; 0 for none.")
        long repairBytesPerSecond) {
  public static final PlacementConfig DEFAULT =
      new PlacementConfig(
          Duration.ofMinutes(5), 4, true, Duration.ofMinutes(2), 16L << 20, 256L << 20);

  public PlacementConfig {
    if (lostAfter.isNegative()) {
      throw new IllegalArgumentException(
          "node.placement.lost-after must not be negative: " + lostAfter);
    }
    if (loadAfter.isNegative()) {
      throw new IllegalArgumentException(
          "node.placement.load-after must not be negative: " + loadAfter);
    }
    if (moveBytesPerSecond < 0 || repairBytesPerSecond < 0) {
      throw new IllegalArgumentException(
          "node.placement.move-bytes-per-second and repair-bytes-per-second must not be negative");
    }
    if (movesMax < 1 || movesMax > 64) {
      throw new IllegalArgumentException(
          "node.placement.moves-max must be between 1 and 64: " + movesMax);
    }
  }
}
