package io.halcyon.router.shardmap;

import io.halcyon.core.id.Epoch;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One version of the cluster's state, indexed for routing: token → shard → replicas → addresses.
///
/// Immutable except for the leader caches inside {@link ShardRoute}, which are carried over from
/// version to version. Thread-safe.
public final class ShardMap {
  /// Shard ids index an array; the cluster assigns them sequentially.
  static final int SHARD_ID_MAX = Ring.NO_OWNER - 1;

  static final ShardMap EMPTY =
      new ShardMap(ClusterState.getDefaultInstance(), null, List.of(), Map.of());

  private final ClusterState state;
  private final @Nullable Ring ring;
  private final Map<Long, String> addresses;
  private final List<Integer> ringShards;
  private final Map<Integer, List<Integer>> groupShards;
  private final Set<Long> down;
  private final @Nullable ShardRoute[] routes;
  private final long[] ownedEpochs;
  private final long[] leaderHints;

  private ShardMap(
      ClusterState state,
      @Nullable Ring ring,
      List<Integer> ringShards,
      Map<Long, String> addresses) {
    this.state = state;
    this.ring = ring;
    this.addresses = addresses;
    this.down =
        state.getNodesList().stream()
            .filter(node -> node.getLiveness() == NodeRecord.Liveness.DOWN)
            .map(NodeRecord::getId)
            .collect(Collectors.toUnmodifiableSet());
    this.ringShards = ringShards;
    this.groupShards = byGroup(state, ringShards);
    int greatest = state.getShardsList().stream().mapToInt(ShardRecord::getId).max().orElse(-1);
    this.routes = new ShardRoute[greatest + 1];
    this.ownedEpochs = new long[greatest + 1];
    this.leaderHints = new long[greatest + 1];
    for (ShardRecord shard : state.getShardsList()) {
      // The epoch of the first ring is not recorded for each shard.
      ownedEpochs[shard.getId()] = Math.max(1, shard.getOwnedEpoch());
      leaderHints[shard.getId()] = shard.getLeaderHint();
    }
  }

  /// Builds the map for a state, and carries over the leader caches of `previous`.
  ///
  /// @throws IllegalArgumentException if the state is malformed
  static ShardMap of(ClusterState state, ShardMap previous) {
    for (ShardRecord shard : state.getShardsList()) {
      if (shard.getId() < 0 || shard.getId() > SHARD_ID_MAX) {
        throw new IllegalArgumentException("shard id out of range: " + shard.getId());
      }
    }
    Map<Long, String> addresses = new HashMap<>();
    for (NodeRecord node : state.getNodesList()) {
      addresses.put(node.getId(), node.getRpcAddress());
    }
    boolean sameRing = state.getRing().equals(previous.state.getRing());
    Ring ring = sameRing ? previous.ring : ringOf(state);
    ShardMap map =
        new ShardMap(
            state, ring, sameRing ? previous.ringShards : shardsOn(ring), Map.copyOf(addresses));
    for (ShardRecord shard : state.getShardsList()) {
      map.routes[shard.getId()] = routeOf(shard, previous);
    }
    return map;
  }

  private static Map<Integer, List<Integer>> byGroup(ClusterState state, List<Integer> shards) {
    Map<Integer, Integer> groups = new HashMap<>();
    state.getShardsList().forEach(shard -> groups.put(shard.getId(), shard.getGroup()));
    return shards.stream()
        .collect(
            Collectors.groupingBy(
                shard -> groups.getOrDefault(shard, PlacementGroups.UNPINNED),
                Collectors.toUnmodifiableList()));
  }

  private static List<Integer> shardsOn(@Nullable Ring ring) {
    return ring == null ? List.of() : ring.shards().stream().map(ShardId::value).toList();
  }

  private static @Nullable Ring ringOf(ClusterState state) {
    RingRecord record = state.getRing();
    if (record.getTokensCount() == 0) {
      return null;
    }
    return Ring.of(
        new Epoch(record.getEpoch()),
        record.getTokensList().stream().mapToLong(Long::longValue).toArray(),
        record.getShardsList().stream().mapToInt(Integer::intValue).toArray());
  }

  private static ShardRoute routeOf(ShardRecord record, ShardMap previous) {
    long[] replicas = new long[record.getReplicasCount()];
    for (int i = 0; i < replicas.length; i++) {
      replicas[i] = record.getReplicas(i).getNode();
    }
    ShardRoute before = previous.route(record.getId());
    if (before == null) {
      return new ShardRoute(record.getId(), replicas, record.getLeaderHint());
    }
    // The leader that this router has cached is fresher than an unchanged hint.
    long hint = record.getLeaderHint();
    boolean hintChanged = hint != 0 && hint != previous.leaderHints[record.getId()];
    if (before.sameReplicas(replicas)) {
      if (hintChanged) {
        before.confirmLeader(hint);
      }
      return before;
    }
    ShardRoute route =
        new ShardRoute(record.getId(), replicas, hintChanged ? hint : before.leader());
    if (!route.hasReplica(route.leader())) {
      route.invalidateLeader(route.leader());
    }
    return route;
  }

  /// Returns the state's version; 0 before the first.
  public long version() {
    return state.getVersion();
  }

  public ClusterState state() {
    return state;
  }

  /// Returns whether keys can be located.
  public boolean hasRing() {
    return ring != null;
  }

  /// @throws IllegalStateException without a ring
  public Ring ring() {
    if (ring == null) {
      throw new IllegalStateException("no ring yet");
    }
    return ring;
  }

  /// Returns the ring's epoch; 0 without a ring.
  public long epoch() {
    return ring == null ? 0 : ring.epoch().value();
  }

  /// Returns the epoch in which a shard's ownership last changed. Its replicas reject range reads
  /// that name another epoch.
  public long ownedEpoch(int shard) {
    return shard >= 0 && shard < ownedEpochs.length ? ownedEpochs[shard] : 1;
  }

  /// Returns the shards on the ring, ascending.
  public List<Integer> ringShards() {
    return ringShards;
  }

  /// Returns the shards of key-value pairs, the catalog and unpinned tables, ascending.
  public List<Integer> unpinnedShards() {
    return groupShards.getOrDefault(PlacementGroups.UNPINNED, List.of());
  }

  /// Returns the shards that may have keys of a range, ascending; {@link Ring#NO_OWNER} for a
  /// placement group that this version does not know.
  ///
  /// @param end exclusive; null for no end
  public List<Integer> shardsOf(byte[] start, byte @Nullable [] end) {
    int colocation = StoredKey.colocationGroupOfRange(start, end);
    if (colocation != ColocationGroups.NONE && ring != null) {
      return List.of(ring.ownerIdOf(ColocationGroups.token(colocation)));
    }
    if (groupShards.size() <= 1 && StoredKey.group(start) == PlacementGroups.UNPINNED) {
      return ringShards;
    }
    OptionalInt group = StoredKey.groupOfRange(start, end);
    return group.isEmpty()
        ? ringShards
        : groupShards.getOrDefault(group.getAsInt(), List.of(Ring.NO_OWNER));
  }

  /// Like {@link #shardsOf}, for keys whose placement group may have been removed. An unknown group
  /// maps to the unpinned shards: they have no such keys, and one of them rejects a map that is
  /// older than the group.
  public List<Integer> shardsOfPrefixes(List<byte[]> prefixes) {
    return prefixes.stream()
        .map(prefix -> shardsOf(prefix, StoredKey.prefixEnd(prefix)))
        .distinct()
        .flatMap(shards -> (shards.contains(Ring.NO_OWNER) ? unpinnedShards() : shards).stream())
        .distinct()
        .sorted()
        .toList();
  }

  /// Returns the id of the shard that owns a token.
  ///
  /// @throws IllegalStateException without a ring
  public int ownerOf(long token) {
    if (ring == null) {
      throw new IllegalStateException("no ring yet");
    }
    return ring.ownerIdOf(token);
  }

  /// Returns the ids of the shards that own any of some tokens, ascending; none without a ring.
  public Set<Integer> ownersOf(TokenSet tokens) {
    return ring == null ? Set.of() : ring.ownersOf(tokens);
  }

  /// Returns the tokens that a shard owns.
  ///
  /// @throws IllegalStateException without a ring
  public TokenSet tokensOf(int shard) {
    if (ring == null) {
      throw new IllegalStateException("no ring yet");
    }
    return ring.tokensOf(new ShardId(shard));
  }

  /// Returns the id of the shard that owns a stored KV key.
  ///
  /// @throws IllegalStateException without a ring
  public int locate(byte[] storedKey) {
    return ownerOf(StoredKey.token(storedKey));
  }

  /// Returns a shard's route; null if this version does not know the shard.
  public @Nullable ShardRoute route(int shard) {
    return shard >= 0 && shard < routes.length ? routes[shard] : null;
  }

  /// Returns a node's gRPC address (`host:port`), null if this version does not know the node.
  public @Nullable String address(long node) {
    String address = addresses.get(node);
    return address == null || address.isEmpty() ? null : address;
  }

  /// Returns whether the cluster has declared a node down.
  public boolean isDown(long node) {
    return down.contains(node);
  }

  /// Returns the gRPC addresses of the nodes that are active.
  public List<String> activeAddresses() {
    return state.getNodesList().stream()
        .filter(node -> node.getLiveness() == NodeRecord.Liveness.ACTIVE)
        .map(NodeRecord::getRpcAddress)
        .filter(address -> !address.isEmpty())
        .toList();
  }

  /// Returns the gRPC address of every known node.
  public Map<Long, String> addresses() {
    return addresses;
  }
}
