package io.halcyon.node.system;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.node.floor.GrantorRecords;
import io.halcyon.node.liveness.LivenessConfig;
import io.halcyon.node.placement.LabelChanges;
import io.halcyon.proto.internal.v1.ActivateRequest;
import io.halcyon.proto.internal.v1.ActivateResponse;
import io.halcyon.proto.internal.v1.LeaveRequest;
import io.halcyon.proto.internal.v1.LeaveResponse;
import io.halcyon.proto.internal.v1.RegisterRequest;
import io.halcyon.proto.internal.v1.RegisterResponse;
import io.halcyon.proto.internal.v1.RenewLeaseRequest;
import io.halcyon.proto.internal.v1.RenewLeaseResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.rpc.version.Build;
import io.halcyon.rpc.version.ClusterVersions;
import io.halcyon.txn.floor.GrantorChange;
import io.halcyon.txn.floor.Grantors;
import io.halcyon.txn.liveness.LeaseAuthority;
import io.halcyon.txn.liveness.MemberHealth;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The operations of the system shard's leader: registering and activating nodes, granting liveness
/// leases, and declaring nodes down (rule C3). Raft commits every grant and every change before the
/// response, so a deposed leader can grant nothing.
///
/// Thread-safe; calls block.
public final class SystemLeader {
  private static final Logger log = LoggerFactory.getLogger(SystemLeader.class);

  private final SystemShard shard;
  private final HlcClock clock;
  private final Duration lease;
  private final LeaseAuthority authority;
  private final SlowNodes slowNodes;
  private final GrantorChange grantorChange = new GrantorChange();

  public SystemLeader(SystemShard shard, HlcClock clock, LivenessConfig config) {
    this.shard = shard;
    this.clock = clock;
    this.lease = config.lease();
    this.slowNodes = new SlowNodes(config.slowAfter());
    // A tenth allows for monotonic clocks that differ in rate by up to 10 %.
    this.authority = new LeaseAuthority(lease.toNanos(), lease.toNanos() / 10);
  }

  /// Called when this node has become the system shard's leader.
  public void onLeadershipGained() {
    long now = clock.physical().monotonicNanos();
    slowNodes.clear();
    authority.leadershipGained(shard.lastArrivalNanos().orElse(now), now);
  }

  public void onLeadershipLost() {
    authority.leadershipLost();
  }

  /// Returns whether {@link #declareDown} should be called at once; never blocks.
  public boolean isLeaseOverdue() {
    return authority.overdue(clock.physical().monotonicNanos());
  }

  /// Declares down every node whose liveness lease has certainly expired. Called periodically.
  public void declareDown(Function<Incarnation, MemberHealth> vitality) {
    Optional<ClusterState> state = shard.applied();
    if (state.isEmpty()) {
      return;
    }
    List<Incarnation> members = members(state.get());
    // An expiry must be declared in the term in which it was detected. By a later term, the members
    // may have renewed their leases at another leader.
    long term = shard.term();
    long now = clock.physical().monotonicNanos();
    long graceNanos = clock.physical().stretch(lease.toNanos()) - lease.toNanos();
    List<Incarnation> expired = authority.expired(members, vitality, now, graceNanos);
    if (expired.isEmpty()) {
      return;
    }
    shard.updateIn(term, before -> withDown(before, expired));
    expired.forEach(member -> log.atWarn().addKeyValue("node", member).log("node declared down"));
  }

  /// Marks the nodes that are much slower than the others, and unmarks those that have recovered.
  /// Called periodically.
  public void markSlowNodes() {
    if (clock.physical().lacksCpu()) {
      return; // nodes on this machine would measure its stalls, not their disks
    }
    long now = clock.physical().monotonicNanos();
    ClusterState state = shard.applied().orElse(null);
    if (state != null && !state.equals(slowNodes.judged(state, now))) {
      ClusterState after = shard.update(before -> slowNodes.judged(before, now));
      log.atWarn()
          .addKeyValue(
              "slow",
              after.getNodesList().stream()
                  .filter(node -> !node.getSlow().isEmpty())
                  .collect(Collectors.toMap(NodeRecord::getId, NodeRecord::getSlow)))
          .log("slow nodes lead no shard");
    }
  }

  /// Takes the next step in moving the grantors to the system shard's replicas. Called
  /// periodically, while this node holds its liveness lease.
  public void advanceGrantors() {
    UnaryOperator<ClusterState> step =
        state ->
            GrantorRecords.advance(
                state,
                members(state).stream().map(Incarnation::node).toList(),
                grantorChange,
                clock::tick);
    if (shard.applied().filter(state -> !step.apply(state).equals(state)).isPresent()) {
      Grantors grantors = GrantorRecords.parse(shard.update(step).getGrantors());
      log.atInfo()
          .addKeyValue("current", grantors.current())
          .addKeyValue("next", grantors.next())
          .log("grantors changed");
    }
  }

  private static ClusterState withDown(ClusterState before, List<Incarnation> ended) {
    ClusterState.Builder after = before.toBuilder();
    boolean changed = false;
    for (int i = 0; i < before.getNodesCount(); i++) {
      NodeRecord node = before.getNodes(i);
      if (isMember(node) && ended.contains(incarnation(node))) {
        after.setNodes(i, node.toBuilder().setLiveness(NodeRecord.Liveness.DOWN));
        changed = true;
      }
    }
    return changed ? after.build() : before;
  }

  /// Marks an incarnation as down that has released its lease and stopped serving, so that other
  /// nodes need not wait for the expiry.
  public LeaveResponse leave(LeaveRequest request) {
    mergeClock(request.getHlc());
    Incarnation leaving =
        new Incarnation(new NodeId(request.getNodeId()), request.getIncarnation());
    shard.update(before -> withDown(before, List.of(leaving)));
    log.atInfo().addKeyValue("node", leaving).log("node left");
    return LeaveResponse.getDefaultInstance();
  }

  /// Registers an incarnation as joining. A request without id and incarnation only gets an id.
  public RegisterResponse register(RegisterRequest request) {
    mergeClock(request.getHlc());
    requireClock(request.getWallMillis());
    long[] given = new long[2];
    ClusterState state = shard.update(before -> registered(before, request, given));
    NodeId id = new NodeId(given[0]);
    if (given[1] > 0) {
      authority.renewed(new Incarnation(id, given[1]), clock.physical().monotonicNanos());
    }
    log.atInfo()
        .addKeyValue("node", id)
        .addKeyValue("incarnation", given[1])
        .addKeyValue("release", build(request))
        .log("node registered");
    return RegisterResponse.newBuilder()
        .setNodeId(given[0])
        .setIncarnation(given[1])
        .setState(state)
        .setHlc(clock.tick())
        .build();
  }

  private static Build build(RegisterRequest request) {
    return Build.reported(request.getRelease(), request.getOldestLevel(), request.getNewestLevel());
  }

  private static ClusterState registered(
      ClusterState before, RegisterRequest request, long[] given) {
    if (!before.getClusterId().equals(request.getClusterId())
        && !request.getClusterId().isEmpty()) {
      throw new HalcyonException(
          new Failure.Invalid(
              "the node belongs to cluster "
                  + request.getClusterId()
                  + ", this is cluster "
                  + before.getClusterId()));
    }
    Build build = build(request);
    ClusterVersions versions = build.versions();
    versions
        .refusal("halcyon " + build.label(), ClusterVersions.of(before))
        .ifPresent(why -> {
          throw new HalcyonException(new Failure.Invalid(why));
        });
    int at = position(before, request);
    NodeRecord known = at < 0 ? NodeRecord.getDefaultInstance() : before.getNodes(at);
    if (at < 0 && request.getNodeId() != 0) {
      throw new HalcyonException(
          new Failure.Invalid("node " + request.getNodeId() + " is not known to this cluster"));
    }
    long id = at < 0 ? nextId(before) : known.getId();
    boolean onlyId = request.getNodeId() == 0 && request.getIncarnation() == 0;
    if (onlyId && at >= 0) {
      // The reservation stays, as after an invitation. If this response is lost or the node is
      // killed before it saves its id, it must get that id again: the id has replicas.
      given[0] = id;
      given[1] = 0;
      return before;
    }
    long incarnation = Math.max(request.getIncarnation(), known.getIncarnation() + 1);
    if (request.getNodeId() != 0) {
      // The same incarnation again is a retry, if it comes from the same process.
      boolean repeated =
          request.getIncarnation() == known.getIncarnation()
              && request.getRpcAddress().equals(known.getRpcAddress());
      if (request.getIncarnation() <= known.getIncarnation() && !repeated) {
        throw new HalcyonException(
            new Failure.Invalid(
                "node "
                    + id
                    + " has been started as incarnation "
                    + known.getIncarnation()
                    + " already; is its data directory a copy?"));
      }
      incarnation = request.getIncarnation();
      if (incarnation == known.getIncarnation()
          && known.getLiveness() == NodeRecord.Liveness.DOWN) {
        // An incarnation that was declared down never returns. The node learns that from the state.
        given[0] = id;
        given[1] = incarnation;
        return before;
      }
    }
    given[0] = id;
    given[1] = incarnation;
    LabelChanges.check(before, id, request.getLabelsMap());
    NodeRecord.Builder node =
        known.toBuilder()
            .setId(id)
            .setIncarnation(incarnation)
            .setLiveness(onlyId ? NodeRecord.Liveness.DOWN : NodeRecord.Liveness.JOINING)
            .setRpcAddress(request.getRpcAddress())
            .setRaftAddress(request.getRaftAddress())
            .setHttpAddress(request.getHttpAddress())
            .setIp(request.getIp())
            .setRelease(request.getRelease())
            .setOldestLevel(versions.oldest())
            .setNewestLevel(versions.newest())
            .clearLabels()
            .putAllLabels(request.getLabelsMap());
    return at < 0
        ? before.toBuilder().addNodes(node.setNeverActive(true)).build()
        : before.toBuilder().setNodes(at, node).build();
  }

  /// Returns the index of a node's record: by its id or, for a node without one, the record that
  /// bootstrap reserved for its address.
  private static int position(ClusterState state, RegisterRequest request) {
    for (int i = 0; i < state.getNodesCount(); i++) {
      NodeRecord node = state.getNodes(i);
      boolean same =
          request.getNodeId() == 0
              ? node.getIncarnation() == 0 && node.getRpcAddress().equals(request.getRpcAddress())
              : node.getId() == request.getNodeId();
      if (same) {
        return i;
      }
    }
    return -1;
  }

  private static long nextId(ClusterState state) {
    return state.getNodesList().stream().mapToLong(NodeRecord::getId).max().orElse(0) + 1;
  }

  /// Activates a joining incarnation, if it was not declared down meanwhile.
  public ActivateResponse activate(ActivateRequest request) {
    mergeClock(request.getHlc());
    ClusterState state =
        shard.update(before -> {
          for (int i = 0; i < before.getNodesCount(); i++) {
            NodeRecord node = before.getNodes(i);
            if (node.getId() == request.getNodeId()
                && node.getIncarnation() == request.getIncarnation()) {
              if (node.getLiveness() == NodeRecord.Liveness.ACTIVE) {
                return before;
              }
              if (node.getLiveness() == NodeRecord.Liveness.JOINING) {
                return before.toBuilder()
                    .setNodes(
                        i,
                        node.toBuilder().setLiveness(NodeRecord.Liveness.ACTIVE).clearNeverActive())
                    .build();
              }
            }
          }
          throw new HalcyonException(
              new Failure.Unavailable("the incarnation is not joining; register again"));
        });
    return ActivateResponse.newBuilder().setState(state).setHlc(clock.tick()).build();
  }

  /// Extends a member's liveness lease, once an entry committed after the request proves
  /// leadership.
  ///
  /// A member whose clock is too far behind is rejected. It would refuse the other nodes'
  /// timestamps, so their responses would wait for it (C2) as long as it has a lease.
  public RenewLeaseResponse renew(RenewLeaseRequest request) {
    mergeClock(request.getHlc());
    requireClock(request.getWallMillis());
    Incarnation member = new Incarnation(new NodeId(request.getNodeId()), request.getIncarnation());
    grantorChange.acknowledged(member.node(), request.getGrantorsEpoch());
    if (!authority.leading()) {
      // This node is not serving as the leader yet, or no longer. That implies nothing about the
      // member.
      shard.confirm();
      if (!authority.leading()) {
        throw shard.notLeader();
      }
    }
    boolean counted = authority.renewed(member, clock.physical().monotonicNanos());
    slowNodes.recordReport(request, clock.physical().monotonicNanos());
    shard.confirmBatched();
    boolean granted =
        counted && shard.applied().map(state -> members(state).contains(member)).orElse(false);
    return RenewLeaseResponse.newBuilder()
        .setGranted(granted)
        .setLeaseMillis(lease.toMillis())
        .setHlc(clock.tick())
        .build();
  }

  /// Applies a change to the cluster state; see {@link SystemShard#update}.
  public ClusterState change(UnaryOperator<ClusterState> change) {
    return shard.update(change);
  }

  private void mergeClock(long hlc) {
    if (hlc < 0 || !clock.merge(hlc)) {
      throw new HalcyonException(
          new Failure.ClockSkew(
              "the node's clock is too far ahead of the system shard's leader; check NTP"));
    }
  }

  /// Rejects a node that would consider this node's clock too far ahead.
  private void requireClock(long wallMillis) {
    long behind = clock.physical().millis() - wallMillis;
    if (wallMillis != 0 && behind > clock.config().acceptedLead().toMillis()) {
      throw new HalcyonException(
          new Failure.ClockSkew(
              "the node's clock is "
                  + behind
                  + " ms behind that of the system shard's leader; check NTP"));
    }
  }

  /// Returns the incarnations that may serve or are about to.
  public static List<Incarnation> members(ClusterState state) {
    return state.getNodesList().stream()
        .filter(SystemLeader::isMember)
        .map(SystemLeader::incarnation)
        .toList();
  }

  private static boolean isMember(NodeRecord node) {
    return node.getIncarnation() > 0
        && (node.getLiveness() == NodeRecord.Liveness.ACTIVE
            || node.getLiveness() == NodeRecord.Liveness.JOINING);
  }

  private static Incarnation incarnation(NodeRecord node) {
    return new Incarnation(new NodeId(node.getId()), node.getIncarnation());
  }
}
