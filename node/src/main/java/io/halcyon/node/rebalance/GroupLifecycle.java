package io.halcyon.node.rebalance;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.Epoch;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.runtime.Lists;
import io.halcyon.node.cluster.Peers;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.system.HistoryRecords;
import io.halcyon.node.system.ProtectedTimestampRecords;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.PlacementRule.Phase;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.Placements;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts placement groups on the ring and takes them off, at the system shard's leader
/// (docs/internals/rebalancing.md#placement-groups).
///
/// | phase | step | then |
/// |---|---|---|
/// | creating | one unpinned shard adopts the next epoch, and returns its bound | the ring has the group: active |
/// | dropped | wait until no snapshot and no intent can need the group | the ring lacks the group: removing |
/// | removing | each shard gives up its tokens | the shards and the rule are deleted |
///
/// Creating and removing are never undone and each step may be repeated, so a deposed driver does
/// no harm. Each of {@link #create} and {@link #remove} is called by one thread at a time.
public final class GroupLifecycle {
  private static final Logger log = LoggerFactory.getLogger(GroupLifecycle.class);

  /// A power of two, so that halving keeps the vnodes of the narrow range equal.
  private static final int VNODE_BITS = 6;

  private final TokenMover.Records records;
  private final Peers peers;
  private final MoveCalls calls;
  private final LongSupplier millis;
  private final Duration gcWindow;

  /// The leaders' terms at the last poll, by shard.
  private Map<Integer, Long> terms = Map.of();

  public GroupLifecycle(
      TokenMover.Records records, Peers peers, LongSupplier millis, Duration gcWindow) {
    this.records = records;
    this.peers = peers;
    this.calls = new MoveCalls(peers);
    this.millis = millis;
    this.gcWindow = gcWindow;
  }

  /// Activates the group that is being created, if any.
  ///
  /// @throws HalcyonException if a step fails; the next call continues
  public void create() {
    ClusterState state = records.current();
    for (PlacementRule rule : rules(state, Phase.CREATING)) {
      int group = rule.getGroup();
      RingRecord ring = ringWith(state, group);
      int fenced = ring.getShards(0);
      long bound = own(state, fenced, ring);
      records.change(now ->
          now.getRing().getEpoch() >= ring.getEpoch()
              ? now
              : RuleRecords.with(
                  TokenMoves.withRing(now, ring, Set.of(fenced)),
                  Placements.rule(now, group).toBuilder().setPhase(Phase.ACTIVE).setMinHlc(bound)));
      log.atInfo().addKeyValue("group", group).log("placement group created");
    }
  }

  private static RingRecord ringWith(ClusterState state, int group) {
    long[] tokens =
        LongStream.range(0, 1 << VNODE_BITS).map(i -> i << (Long.SIZE - VNODE_BITS)).toArray();
    int[] shards = new int[tokens.length];
    Arrays.fill(shards, Placements.shards(state, group).getFirst().getId());
    Ring part = Ring.of(new Epoch(state.getRing().getEpoch() + 1), tokens, shards);
    return RingCodec.toRecord(RingCodec.parse(state.getRing()).withGroup(group, part));
  }

  /// Takes the next step in removing each dropped group.
  ///
  /// @throws HalcyonException if a step fails; the next call continues
  public void remove() {
    ClusterState state = records.current();
    rules(state, Phase.REMOVING).forEach(rule -> delete(state, rule));
    List<PlacementRule> due = Lists.filter(rules(state, Phase.DROPPED), rule -> isDue(state, rule));
    if (due.isEmpty()) {
      return;
    }
    long polledMillis = millis.getAsLong();
    long oldestIntentMillis = oldestIntentMillis(state);
    for (PlacementRule rule : due) {
      // An intent from around the drop may have its transaction record in the group.
      if (oldestIntentMillis < (polledMillis - rule.getDroppedMillis()) / 2) {
        records.change(now -> isDue(now, rule) ? offRing(now, rule) : now);
      }
    }
  }

  private boolean isDue(ClusterState state, PlacementRule rule) {
    long now = millis.getAsLong();
    long horizon =
        Math.min(
            ProtectedTimestampRecords.gcHorizon(
                state, HlcTimestamp.packMillis(now - gcWindow.toMillis())),
            HistoryRecords.protectedFrom(state, now));
    return Placements.rule(state, rule.getGroup()).equals(rule)
        && !RingPlans.isChanging(state)
        && (HlcTimestamp.packMillis(rule.getDroppedMillis()) < horizon
            || Placements.shards(state, rule.getGroup()).stream()
                .anyMatch(shard -> isLost(state, shard)));
  }

  private static ClusterState offRing(ClusterState state, PlacementRule rule) {
    RingRecord ring =
        RingCodec.toRecord(RingCodec.parse(state.getRing()).withoutGroup(rule.getGroup()));
    return RuleRecords.with(
        state.toBuilder().setRing(ring).build(), rule.toBuilder().setPhase(Phase.REMOVING));
  }

  /// Returns the age of the oldest intent outside dropped groups; `Long.MAX_VALUE` if it is
  /// unknown. A leader counts from its second poll, because a new one may not have loaded its
  /// intents.
  private long oldestIntentMillis(ClusterState state) {
    Map<Integer, ReplicaStatus> leaders = new HashMap<>();
    state.getNodesList().stream()
        .filter(node -> node.getLiveness() == NodeRecord.Liveness.ACTIVE)
        .flatMap(node -> peers.cluster(node.getRpcAddress()).getReplicasList().stream())
        .filter(replica -> replica.getLeaderNode() == replica.getNode() && !replica.getBehind())
        .sorted(Comparator.comparingLong(ReplicaStatus::getTerm))
        .forEach(leader -> leaders.put(leader.getShard(), leader));
    Map<Integer, Long> before = terms;
    terms =
        leaders.values().stream()
            .collect(Collectors.toMap(ReplicaStatus::getShard, ReplicaStatus::getTerm));
    long oldest = 0;
    for (ShardRecord shard : state.getShardsList()) {
      if (!Placements.isDropped(Placements.rule(state, shard.getGroup()))) {
        ReplicaStatus leader = leaders.get(shard.getId());
        if (leader == null || leader.getTerm() != before.getOrDefault(shard.getId(), 0L)) {
          return Long.MAX_VALUE;
        }
        oldest = Math.max(oldest, leader.getOldestIntentMillis());
      }
    }
    return oldest;
  }

  /// Deletes a group's shards and rule. The group's number is reused afterwards, so its shards must
  /// have stopped serving (R1).
  private void delete(ClusterState state, PlacementRule rule) {
    int group = rule.getGroup();
    try {
      for (ShardRecord shard : Placements.shards(state, group)) {
        if (!isLost(state, shard)) {
          var _ = own(state, shard.getId(), state.getRing());
        }
      }
    } catch (HalcyonException e) {
      log.atDebug()
          .addKeyValue("group", group)
          .addKeyValue("failure", e.failure().message())
          .log("removal of a placement group waits");
      return;
    }
    records.change(now -> deleted(now, rule));
    log.atInfo().addKeyValue("group", group).log("placement group removed");
  }

  private static ClusterState deleted(ClusterState state, PlacementRule rule) {
    int index = state.getPlacement().getRulesList().indexOf(rule);
    return index < 0
        ? state
        : state.toBuilder()
            .setPlacement(state.getPlacement().toBuilder().removeRules(index))
            .clearShards()
            .addAllShards(
                Lists.filter(state.getShardsList(), shard -> shard.getGroup() != rule.getGroup()))
            .build();
  }

  /// Returns whether the shard has no quorum without nodes that are down and decommissioned.
  private static boolean isLost(ClusterState state, ShardRecord shard) {
    List<Long> hosts = Lists.map(shard.getReplicasList(), ReplicaRecord::getNode);
    long lost =
        state.getNodesList().stream()
            .filter(node -> hosts.contains(node.getId()) && node.getDecommissioning())
            .filter(node -> node.getLiveness() == NodeRecord.Liveness.DOWN)
            .count();
    return 2 * lost >= hosts.size();
  }

  /// Makes a shard adopt a ring, and returns a bound on all timestamps that it served before (C1).
  private long own(ClusterState state, int shard, RingRecord ring) {
    return calls
        .callLeader(
            state,
            shard,
            MoveTokensRequest.newBuilder().setStep(MoveTokensRequest.Step.OWN).setRing(ring))
        .getTerms()
        .getBound();
  }

  private static List<PlacementRule> rules(ClusterState state, Phase phase) {
    return Lists.filter(state.getPlacement().getRulesList(), rule -> rule.getPhase() == phase);
  }
}
