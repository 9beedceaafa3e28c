package io.halcyon.node.sharding;

import io.halcyon.core.config.Describe;
import java.time.Duration;

/// Settings of automatic splits and merges, prefix `node.sharding`. Those of the system shard's
/// leader apply.
public record ShardingConfig(
    @Describe(
            "Size on disk at which a shard splits, until 1/16 of a node's data is more. Shards "
                + "below 1/16 of this setting may merge.")
        long splitBytes,
    @Describe(
            "Requests per second at which a shard splits if another machine has spare CPU; "
                + "1/10 of it if the leader's machine is saturated. Shards below 1/100 of it may "
                + "merge.")
        int splitRate,
    @Describe("How long a reason to split must last; 0 disables automatic splits.")
        Duration splitAfter,
    @Describe("How long two shards must be small and cold before they merge; 0 disables merges.")
        Duration mergeAfter) {
  public static final ShardingConfig DEFAULT =
      new ShardingConfig(4L << 30, 20_000, Duration.ofMinutes(1), Duration.ofHours(1));

  public ShardingConfig {
    if (splitBytes < 1 << 20) {
      throw new IllegalArgumentException(
          "node.sharding.split-bytes must be at least 1MiB: " + splitBytes);
    }
    if (splitRate < 100) {
      throw new IllegalArgumentException(
          "node.sharding.split-rate must be at least 100: " + splitRate);
    }
    if (splitAfter.isNegative()) {
      throw new IllegalArgumentException(
          "node.sharding.split-after must not be negative: " + splitAfter);
    }
    if (mergeAfter.isNegative()) {
      throw new IllegalArgumentException(
          "node.sharding.merge-after must not be negative: " + mergeAfter);
    }
  }

  double saturatedSplitRate() {
    return splitRate / 10.0;
  }

  long mergeBytes() {
    return splitBytes / 16;
  }

  double mergeRate() {
    return splitRate / 100.0;
  }
}
