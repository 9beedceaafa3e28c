package io.halcyon.raftstorage.ratis;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;

/// Maps a cluster's shards and nodes to Ratis's group and peer ids. A group id is `hash of the
/// cluster id (64 bits) | 0x80000000 (32 bits) | shard (32 bits)`. Servers of different clusters
/// therefore reject each other, and a log directory's name identifies its shard.
///
/// @param cluster upper half of every group id
record GroupNames(long cluster) {
  private static final long MARK = 0x80000000L << 32;

  static GroupNames of(String clusterId) {
    byte[] name = clusterId.getBytes(StandardCharsets.UTF_8);
    return new GroupNames(UUID.nameUUIDFromBytes(name).getMostSignificantBits());
  }

  RaftGroupId group(ShardId shard) {
    return RaftGroupId.valueOf(new UUID(cluster, MARK | shard.value()));
  }

  /// Returns the shard of the log directory with this name, or empty if the name is not that of a
  /// shard of this cluster.
  Optional<ShardId> shard(String directoryName) {
    UUID uuid;
    try {
      uuid = UUID.fromString(directoryName);
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
    long low = uuid.getLeastSignificantBits();
    if (uuid.getMostSignificantBits() != cluster || (low & ~0x7fffffffL) != MARK) {
      return Optional.empty();
    }
    return Optional.of(new ShardId((int) low));
  }

  static RaftPeerId peer(NodeId node) {
    return RaftPeerId.valueOf(node.toString());
  }

  static NodeId node(RaftPeerId peer) {
    return new NodeId(Long.parseLong(peer.toString().substring(1)));
  }
}
