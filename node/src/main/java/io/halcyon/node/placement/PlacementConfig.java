package io.halcyon.node.placement;

import io.halcyon.core.config.Describe;
import java.time.Duration;

/// Settings of replica placement, prefix `node.placement`. Those of the system shard's leader
/// apply, except for the rate limits, which each node applies to the data that it receives.
public record PlacementConfig(
    @Describe(
            "How long a node may be down before it is declared dead and its replicas are "
                + "rebuilt on other nodes; 0 disables this.")
        Duration lostAfter,
    @Describe(
            "Maximum replicas that each node sends or receives at a time; as many again for repairs.")
        int movesMax,
    @Describe(
            "Whether replicas are rebalanced across nodes and zones; if false, they are only "
                + "repaired.")
        boolean balance,
    @Describe(
            "How long a node or shard must be much busier than the others, or a shard's colocation "
                + "groups much larger, before virtual nodes move to another shard; 0 disables this.")
        Duration loadAfter,
    @Describe(
            "Rate limit per node for receiving replicas that move from a live node; 0 for no "
                + "limit.")
        long moveBytesPerSecond,
    @Describe(
            "Rate limit per node for rebuilding lost, damaged or lagging replicas; 0 for no "
                + "limit.")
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
