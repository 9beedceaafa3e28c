package io.halcyon.chaos.cluster;

import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.ring.Tokens;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Where the shards of a cluster are at one moment.
///
/// @param shards in the order of their IDs, the system shard included
public record Topology(Ring ring, List<Shard> shards) {
  public static final int SYSTEM_SHARD = 0;

  /// One Raft group.
  ///
  /// @param replicas the preferred leader first
  /// @param leader empty during an election
  /// @param commitIndex at the leader; 0 without one
  public record Shard(
      int id, List<ServerId> replicas, Optional<ServerId> leader, long commitIndex) {
    public Shard {
      replicas = List.copyOf(replicas);
    }

    public boolean isLedBy(ServerId node) {
      return leader.equals(Optional.of(node));
    }
  }

  public Topology {
    shards = shards.stream().sorted(Comparator.comparingInt(Shard::id)).toList();
  }

  public Shard shard(int id) {
    return shards.stream()
        .filter(shard -> shard.id() == id)
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException("no such shard: s" + id));
  }

  public List<Shard> dataShards() {
    return shards.stream().filter(shard -> shard.id() != SYSTEM_SHARD).toList();
  }

  /// Returns the shards that own keys of the key-value API. Pinned shards own none.
  public List<Integer> keyValueShards() {
    return ring.ofGroup(PlacementGroups.UNPINNED).counts().keySet().stream().sorted().toList();
  }

  /// Returns the shard that owns a key of the key-value API.
  public int shardOf(String key) {
    byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
    return ring.ownerIdOf(Tokens.ofKey(bytes, 0, bytes.length));
  }

  /// Returns an endless sequence of keys that a shard owns, each a prefix and a number.
  public Stream<String> keysOn(int shard, String prefix) {
    if (!keyValueShards().contains(shard)) {
      throw new IllegalArgumentException("s" + shard + " owns no keys");
    }
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> prefix + i)
        .filter(key -> shardOf(key) == shard);
  }
}
