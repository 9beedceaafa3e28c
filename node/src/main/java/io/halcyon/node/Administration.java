package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.placement.Placement;
import io.halcyon.node.rebalance.RingPlans;
import io.halcyon.node.rebalance.RuleRecords;
import io.halcyon.node.repair.ReplicaHealth;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.replica.ownership.Purge;
import io.halcyon.node.replica.ownership.StoreSize;
import io.halcyon.node.replica.state.IntentStats;
import io.halcyon.node.rpc.AdminService;
import io.halcyon.node.sharding.ShardingRecords;
import io.halcyon.node.system.ProtectedTimestampRecords;
import io.halcyon.node.system.SystemSettingRecords;
import io.halcyon.proto.v1.ChangePlacementRequest;
import io.halcyon.proto.v1.ChangePlacementResponse;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ChangeRingResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.CompareReplicasResponse;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.HoldHistoryRequest;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.proto.v1.SetRebalanceRequest;
import io.halcyon.proto.v1.SetSystemSettingRequest;
import io.halcyon.raftstorage.log.LogStatus;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.version.ClusterVersions;
import io.halcyon.rpc.version.Upgrade;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/// Executes an operator's requests on this node. Changes to the cluster state succeed only at the
/// system shard's leader, and fail with `NotLeader` elsewhere. Thread-safe; calls block.
final class Administration implements AdminService.Host {
  private static final int TRANSFER_SECONDS = 5;
  private static final int HELD_BACK_MAX = 100;

  private final Node node;
  private final IdentityResolver identityResolver;
  private final IntFunction<Replica> replicas;

  /// @param replicas finds this node's replica of a shard, or throws `HalcyonException`
  Administration(Node node, IdentityResolver identityResolver, IntFunction<Replica> replicas) {
    this.node = node;
    this.identityResolver = identityResolver;
    this.replicas = replicas;
  }

  private ActiveNode current() {
    return node.current()
        .orElseThrow(
            () -> new HalcyonException(new Failure.Unavailable("the node has no cluster yet")));
  }

  @Override
  public GetClusterResponse cluster() {
    ClusterState state = node.view().current();
    GetClusterResponse.Builder response = GetClusterResponse.newBuilder().setState(state);
    Optional<Ring> ring =
        state.hasRing() ? Optional.of(RingCodec.parse(state.getRing())) : Optional.empty();
    node.current().ifPresent(active -> response.addAllReplicas(statuses(active, ring)));
    node.id()
        .ifPresent(id -> response.addCapacities(node.capacity().toBuilder().setNode(id.value())));
    identityResolver.clockStatus().ifPresent(response::addClocks);
    node.current().ifPresent(active -> addSharding(active, response));
    return response.build();
  }

  private static void addSharding(ActiveNode active, GetClusterResponse.Builder response) {
    active.machine().sample().ifPresent(response::setMachine);
    active.autoSharder().heldBack().stream().limit(HELD_BACK_MAX).forEach(response::addHeldBack);
  }

  /// Returns the status of each replica, including those that are closed after a failure.
  private List<ReplicaStatus> statuses(ActiveNode active, Optional<Ring> ring) {
    ReplicaHealth health = active.repairs().health();
    Map<ShardId, ReplicaStatus.Builder> statuses = new TreeMap<>();
    active
        .replicas()
        .all()
        .forEach(replica -> statuses.put(replica.shard(), status(replica, ring)));
    active
        .repairs()
        .outOfService()
        .forEach((shard, failure) ->
            statuses.computeIfAbsent(shard, _ -> stopped()).setProblem(failure.message()));
    statuses.forEach((shard, status) -> {
      status.setShard(shard.value()).setNode(active.identity().node().value());
      health.recentDamage(shard).ifPresent(damage -> status.setRecentDamage(damage.message()));
    });
    return statuses.values().stream().map(ReplicaStatus.Builder::build).toList();
  }

  private static ReplicaStatus.Builder stopped() {
    return ReplicaStatus.newBuilder().setRole(LogStatus.Role.STOPPED.name());
  }

  private ReplicaStatus.Builder status(Replica replica, Optional<Ring> ring) {
    Failure problem = replica.problem();
    if (problem != null) {
      return stopped().setProblem(problem.message());
    }
    StoreSize size;
    try {
      size = replica.tokenOwnership().size(replica.isLeading());
    } catch (HalcyonException e) {
      // The store has just failed or is being replaced. That must not hide the other replicas.
      return stopped().setProblem(e.failure().message());
    }
    LogStatus status = replica.status();
    NodeId leader = status.leader();
    ReplicaStatus.Builder answer = ReplicaStatus.newBuilder();
    ring.ifPresent(known -> answer.setLoad(replica.load(known)));
    node.checkpoints().progress(replica.shard()).ifPresent(answer::setCopy);
    if (replica.isStuck()) {
      answer.setProblem(
          leader == null
              ? "the replica does not advance: it hears from no leader"
              : "the replica does not advance: it is behind its leader, and applies no entries");
    }
    IntentStats intents = replica.intentStats();
    Purge purge = replica.tokenOwnership().purge();
    return answer
        .setIntents(intents.count())
        .setOldestIntentMillis(intents.oldest().toMillis())
        .setBehind(replica.isBehind())
        .setPurging(purge.isUnfinished())
        .setRole(status.role().name())
        .setTerm(status.term())
        .setAppliedIndex(status.appliedIndex())
        .setCommitIndex(status.commitIndex())
        .setLeaderNode(leader == null ? 0 : leader.value())
        .setLogBytes(status.logBytes())
        .setStoreBytes(size.bytes())
        .setOwnedBytes(size.ownedBytes())
        .putAllColocatedBytes(size.colocatedBytes())
        .setDivergence(replica.hashes().divergence());
  }

  @Override
  public int drain(long target) {
    change(target, record -> record.setDraining(true));
    ActiveNode active = current();
    return active.identity().node().value() == target ? active.moveLeadersAway() : 0;
  }

  @Override
  public void undrain(long target) {
    change(target, record -> record.setDraining(false));
  }

  @Override
  public int decommission(long target) {
    ClusterState after =
        current()
            .systemLeader()
            .change(before -> {
              Optional<String> refused = Placement.refusal(before, target);
              if (refused.isPresent()) {
                throw new HalcyonException(
                    new Failure.Invalid(
                        "node " + target + " cannot be decommissioned: " + refused.get()));
              }
              return changed(before, target, record -> record.setDecommissioning(true));
            });
    return (int)
        after.getShardsList().stream()
            .flatMap(shard -> shard.getReplicasList().stream())
            .mapToLong(ReplicaRecord::getNode)
            .filter(host -> host == target)
            .count();
  }

  @Override
  public void recommission(long target) {
    change(target, record -> record.setDecommissioning(false));
  }

  @Override
  public void rebalance(SetRebalanceRequest request) {
    current().systemLeader().change(before -> RingPlans.rebalance(before, request));
  }

  @Override
  public ChangeRingResponse changeRing(ChangeRingRequest request) {
    RingPlans plans = new RingPlans(request, node.nowMillis());
    ClusterState after =
        current()
            .systemLeader()
            .change(before -> ShardingRecords.afterCommand(before, plans.apply(before)));
    return plans.response().toBuilder().setStateVersion(after.getVersion()).build();
  }

  @Override
  public ChangePlacementResponse changePlacement(ChangePlacementRequest request) {
    ClusterState after =
        current()
            .systemLeader()
            .change(before -> RuleRecords.changed(before, request, node.nowMillis()));
    var response = ChangePlacementResponse.newBuilder().setStateVersion(after.getVersion());
    RuleRecords.named(after, request.getDefine().getName())
        .ifPresent(rule -> response.setGroup(rule.getGroup()));
    return response.build();
  }

  @Override
  public long setSystemSetting(SetSystemSettingRequest request) {
    return current()
        .systemLeader()
        .change(before -> SystemSettingRecords.changed(before, request))
        .getVersion();
  }

  @Override
  public int finalizeUpgrade() {
    // Checked on the node, because the command and its router may still run the old release.
    RouterList routers = node.routers();
    return ClusterVersions.of(
        current().systemLeader().change(before -> finalized(before, routers)));
  }

  private static ClusterState finalized(ClusterState before, RouterList routers) {
    Upgrade upgrade = new Upgrade(before, routers);
    Optional<Failure> refusal =
        upgrade
            .oldServersRefusal()
            .<Failure>map(Failure.Invalid::new)
            .or(() -> upgrade.silentNodesRefusal().map(Failure.Unavailable::new));
    if (refusal.isPresent()) {
      throw new HalcyonException(refusal.get());
    }
    return upgrade.raisesClusterVersion()
        ? before.toBuilder().setLevel(ClusterVersions.newestSupported(before)).build()
        : before;
  }

  @Override
  public void holdHistory(HoldHistoryRequest request) {
    current()
        .systemLeader()
        .change(before -> ProtectedTimestampRecords.changed(before, request, node.nowMillis()));
  }

  private void change(long target, UnaryOperator<NodeRecord.Builder> change) {
    current().systemLeader().change(before -> changed(before, target, change));
  }

  private static ClusterState changed(
      ClusterState before, long target, UnaryOperator<NodeRecord.Builder> change) {
    for (int i = 0; i < before.getNodesCount(); i++) {
      NodeRecord record = before.getNodes(i);
      if (record.getId() == target) {
        return before.toBuilder().setNodes(i, change.apply(record.toBuilder())).build();
      }
    }
    throw new HalcyonException(new Failure.Invalid("node " + target + " is not known"));
  }

  @Override
  public void transferLeader(int shard, long target) {
    if (target <= 0) {
      throw new HalcyonException(new Failure.Invalid("name the node that is to lead"));
    }
    Replica replica = replicas.apply(shard);
    List<NodeId> voters = replica.status().membership().members();
    if (replica.isLeading() && !voters.contains(new NodeId(target))) {
      throw new HalcyonException(
          new Failure.Invalid(
              "n%d has no replica of s%d; name one of %s".formatted(target, shard, voters)));
    }
    try {
      replica.transferLeadership(new NodeId(target)).get(TRANSFER_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"));
    } catch (ExecutionException e) {
      Failure failure = Failures.fromException(e);
      throw new HalcyonException(
          failure instanceof Failure.NotLeader
              ? failure
              : new Failure.Unavailable("leadership was not transferred: " + failure.message()));
    } catch (TimeoutException e) {
      throw new HalcyonException(new Failure.Unavailable("leadership was not transferred in time"));
    }
  }

  @Override
  public CompareReplicasResponse compareReplicas(int shard) {
    return current().comparisons().compare(replicas.apply(shard));
  }
}
