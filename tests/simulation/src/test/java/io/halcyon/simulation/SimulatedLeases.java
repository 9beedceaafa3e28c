package io.halcyon.simulation;

import io.halcyon.core.id.NodeId;
import io.halcyon.txn.floor.Grantors;
import io.halcyon.txn.floor.LeaseGrantor;
import io.halcyon.txn.floor.QuorumFloor;
import io.halcyon.txn.floor.TimestampLease;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Drives a node's side of rule C4, as `node.floor.TimestampLeases` does: the holder, the grantor
/// and the quorum floor.
final class SimulatedLeases {
  /// The report that accompanies the clock in each message.
  record Report(Grantors grantors, List<NodeId> holders) {}

  private record LeaseRequest(long sequence, long epoch, long sentNanos, long leaseNanos) {}

  private final SimulatedCluster cluster;
  private final NodeProcess node;
  private final TimestampLease lease = new TimestampLease();
  private final LeaseGrantor grantor;
  private final QuorumFloor floor;
  private final long startNanos;
  private final long startHlc;
  private final Set<NodeId> listedBy = new TreeSet<>();
  private Grantors grantors = Grantors.NONE;
  private List<NodeId> holders = List.of();
  private List<NodeId> holdersAtTick = List.of();
  private long leaseNanos;
  private boolean started;
  private boolean requested;

  SimulatedLeases(SimulatedCluster cluster, NodeProcess node) {
    this.cluster = cluster;
    this.node = node;
    this.grantor = new LeaseGrantor(cluster.settings().leaseNanos());
    this.floor = new QuorumFloor(node.id());
    this.startNanos = now();
    this.startHlc = node.hlc().peek();
  }

  /// Begins to hold and grant leases, with the configuration as of the process's registration.
  void start(Grantors registered) {
    adopt(registered);
    if (started) {
      return;
    }
    started = true;
    // Nodes use different lease lengths, and some request more than grantors allow.
    long usual = cluster.settings().leaseMillis();
    leaseNanos = cluster.scheduler().between(usual / 3, usual * 3 / 2);
    if (!cluster.hasMutation(ProtocolMutation.RESTART_FORGETS_GRANTS)) {
      grantor.restarted(
          cluster.machines().stream().map(Machine::id).filter(id -> !id.equals(node.id())).toList(),
          startHlc,
          startNanos);
    }
    publish();
    node.every(leaseNanos / cluster.scheduler().nanos(1) / 4, this::tick);
  }

  void adopt(Grantors newer) {
    if (newer.epoch() > grantors.epoch()) {
      grantors = newer;
      Grantors onlyNext = newer.joint() ? newer.completed(0) : newer;
      lease.adopt(
          cluster.hasMutation(ProtocolMutation.JOINT_LEASE_OF_ONE_SET) ? onlyNext : newer, now());
      floor.adopt(cluster.hasMutation(ProtocolMutation.JOINT_FLOOR_OF_ONE_SET) ? onlyNext : newer);
    }
  }

  Grantors grantors() {
    return grantors;
  }

  QuorumFloor floor() {
    return floor;
  }

  String describe() {
    return grantors.enabled()
        ? ", " + grantors + " lists " + holders + ", floor " + floor.floor(node.hlc().peek())
        : "";
  }

  boolean valid() {
    return lease.valid(
        now(),
        cluster.hasMutation(ProtocolMutation.NO_MIN_HLC) ? Long.MAX_VALUE : node.hlc().peek());
  }

  long acknowledgedEpoch() {
    boolean adopted =
        grantor.holdersAdopted(grantors.epoch())
            || cluster.hasMutation(ProtocolMutation.ACKNOWLEDGE_BEFORE_HOLDERS);
    return started && adopted ? grantors.epoch() : 0;
  }

  /// Returns whether this node's report would omit `holder`.
  boolean omits(NodeId holder) {
    return started && !holders.contains(holder);
  }

  @Nullable Report report() {
    return started && grantors.enabled()
        ? new Report(
            grantors,
            cluster.hasMutation(ProtocolMutation.HOLDERS_READ_BEFORE_CLOCK)
                ? holdersAtTick
                : holders)
        : null;
  }

  /// Processes the clock and the report of a received message.
  void heard(NodeId from, long hlc, @Nullable Report report) {
    floor.recordClock(from, hlc);
    if (report == null || from.equals(node.id())) {
      return;
    }
    if (!cluster.hasMutation(ProtocolMutation.REPORT_WITHOUT_CONFIGURATION)) {
      adopt(report.grantors());
    }
    if (report.holders().contains(node.id())) {
      listedBy.add(from);
    }
    for (NodeId counted :
        cluster.hasMutation(ProtocolMutation.FLOOR_OF_ONE_REPORT)
            ? grantors.all()
            : List.of(from)) {
      floor.reported(
          counted,
          cluster.hasMutation(ProtocolMutation.FLOOR_IGNORES_GRANTOR_CLOCK)
              ? node.hlc().peek()
              : hlc,
          cluster.hasMutation(ProtocolMutation.FLOOR_IGNORES_HOLDERS)
              ? List.of()
              : report.holders());
    }
    if (grantors.enabled()) {
      cluster.floorOracle().computed(floor.floor(node.hlc().peek()));
    }
  }

  private void tick() {
    if (!cluster.hasMutation(ProtocolMutation.GRANTS_NEVER_EXPIRE)) {
      grantor.expire(
          now()
              + (cluster.hasMutation(ProtocolMutation.GRANT_WITHOUT_MARGIN)
                  ? cluster.settings().leaseNanos() / 10
                  : 0));
    }
    publish();
    holdersAtTick = holders;
    if (!grantors.enabled()) {
      return;
    }
    boolean leads =
        cluster.believesToLead(node.id(), SimulatedCluster.FIRST)
            || cluster.believesToLead(node.id(), SimulatedCluster.SECOND);
    // Safety must not depend on which nodes request leases, so a node occasionally does the
    // opposite during faults.
    if (leads != (cluster.faultsActive() && cluster.scheduler().chance(0.04))) {
      requested = true;
      var request = new LeaseRequest(node.hlc().now(), grantors.epoch(), now(), leaseNanos);
      grantors
          .all()
          .forEach(
              to -> node.send(cluster.machine(to), other -> other.lease().grant(this, request)));
    } else if (requested || !listedBy.isEmpty()) {
      release();
    }
  }

  private void release() {
    requested = false;
    long sequence = node.hlc().now();
    if (!cluster.hasMutation(ProtocolMutation.RELEASE_KEEPS_LEASE)) {
      lease.release(
          cluster.hasMutation(ProtocolMutation.GRANT_COUNTS_AFTER_RELEASE) ? 0 : sequence);
    }
    long sent =
        cluster.hasMutation(ProtocolMutation.RELEASE_OUT_OF_ORDER) ? Long.MAX_VALUE : sequence;
    listedBy.addAll(grantors.all());
    for (NodeId to : listedBy) {
      node.send(cluster.machine(to), other -> other.lease().released(node.id(), sent));
    }
    listedBy.clear();
  }

  private void released(NodeId holder, long sequence) {
    if (started) {
      grantor.release(holder, sequence);
      publish();
    }
  }

  private void grant(SimulatedLeases holder, LeaseRequest request) {
    if (!started) {
      return;
    }
    long length =
        grantor.grant(
            holder.node.id(), request.sequence(), request.epoch(), request.leaseNanos(), now());
    publish();
    Grantors known = grantors;
    long hlc = cluster.hasMutation(ProtocolMutation.GRANT_WITHOUT_CLOCK) ? 0 : node.hlc().tick();
    // Production sends each changed report to all peers, so none keeps listing a dead holder.
    // During faults a report here would mask a mutation of what the grant itself must carry.
    if (!cluster.faultsActive() && cluster.checksLiveness()) {
      node.send(holder.node.machine(), _ -> {});
    }
    cluster
        .network()
        .send(
            node.id(),
            holder.node.machine(),
            receiver -> {
              if (receiver == holder.node && receiver.hlc().merge(hlc)) {
                holder.granted(node.id(), request, length, known);
              }
            });
  }

  private void granted(NodeId from, LeaseRequest request, long length, Grantors known) {
    if (!cluster.hasMutation(ProtocolMutation.GRANT_WITHOUT_CONFIGURATION)) {
      adopt(known);
    }
    for (NodeId counted :
        cluster.hasMutation(ProtocolMutation.LEASE_OF_ONE_GRANT) ? grantors.all() : List.of(from)) {
      lease.granted(
          counted,
          request.sequence(),
          cluster.hasMutation(ProtocolMutation.GRANT_TIMED_FROM_REPLY)
              ? now()
              : request.sentNanos(),
          cluster.hasMutation(ProtocolMutation.GRANT_AS_LONG_AS_REQUESTED)
              ? request.leaseNanos()
              : length);
    }
  }

  private void publish() {
    holders = grantor.holders();
    floor.ownHolders(holders);
  }

  private long now() {
    return node.machine().clock().monotonicNanos();
  }
}
