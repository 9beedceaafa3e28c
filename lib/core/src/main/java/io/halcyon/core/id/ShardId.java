package io.halcyon.core.id;

import java.util.Optional;

/// Identifies a shard: one Raft group that owns a set of token ranges. 0 is the system shard.
public record ShardId(int value) implements Comparable<ShardId> {
  /// The shard that stores cluster metadata. It is not on the ring.
  public static final ShardId SYSTEM = new ShardId(0);

  public ShardId {
    if (value < 0) {
      throw new IllegalArgumentException("shard id must not be negative: " + value);
    }
  }

  /// Parses the format of {@link #toString}. Returns empty for any other text.
  public static Optional<ShardId> parse(String text) {
    return text.matches("s\\d{1,9}")
        ? Optional.of(new ShardId(Integer.parseInt(text.substring(1))))
        : Optional.empty();
  }

  @Override
  public int compareTo(ShardId other) {
    return Integer.compare(value, other.value);
  }

  @Override
  public String toString() {
    return "s" + value;
  }
}
