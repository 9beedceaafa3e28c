package io.halcyon.node.floor;

import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.proto.internal.v1.GrantorReport;
import io.halcyon.proto.internal.v1.TimestampLeaseRequest;
import io.halcyon.proto.internal.v1.TimestampLeaseResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GrantorsRecord;
import io.halcyon.raftstorage.transport.PeerMessage;
import io.halcyon.raftstorage.transport.PeerResponder;
import io.halcyon.raftstorage.transport.PeerService;
import io.halcyon.raftstorage.transport.PeerTransport;
import io.halcyon.txn.floor.Grantors;
import io.halcyon.txn.floor.LeaseGrantor;
import io.halcyon.txn.floor.TimestampLease;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements rule C4 over the peer transport
/// (docs/internals/clocks-and-leases.md#timestamp-leases): holds a lease while this node leads a
/// data shard, grants leases, and exchanges reports.
///
/// The transport reads a frame's clock after its messages are queued, and merges it before they are
/// handled. That gives the ordering that {@link LeaseGrantor} requires.
///
/// Thread-safe; never blocks. The floor's waiters are woken outside this object's lock.
public final class TimestampLeases implements PeerService {
  /// @param grantMax the longest lease that this node grants
  /// @param requested the length of the lease that this node requests
  /// @param renewEvery the interval between its requests
  public record Timing(Duration grantMax, Duration requested, Duration renewEvery) {}

  private static final Logger log = LoggerFactory.getLogger(TimestampLeases.class);

  /// The service number; distinct from those of Raft's messages.
  private static final int SERVICE = 202;

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

  /// How long a node keeps the lease between winning an election and leading.
  private static final long ELECTED_NANOS = Duration.ofMillis(500).toNanos();

  /// A peer's last report; it rarely changes, so it is parsed once.
  private static final class ParsedReport {
    private final byte[] bytes;
    private final List<NodeId> holders;

    ParsedReport(byte[] bytes, List<NodeId> holders) {
      this.bytes = bytes;
      this.holders = holders;
    }
  }

  private final NodeId self;
  private final HlcClock clock;
  private final FloorKeeper floor;
  private final Timing timing;
  private final BooleanSupplier leads;
  private final long startNanos;
  private final long startHlc;
  private final Map<NodeId, ParsedReport> peerReports = new ConcurrentHashMap<>();
  private final Set<NodeId> listedBy = ConcurrentHashMap.newKeySet();
  private volatile @Nullable PeerMessage report;

  // Changed under this object's lock.
  private final TimestampLease lease = new TimestampLease();
  private final LeaseGrantor grantor;
  private volatile Grantors grantors = Grantors.NONE;
  private volatile long unleasedSinceNanos;
  private @Nullable PeerTransport peers;
  private volatile List<NodeId> holders = List.of();
  private boolean requested;
  private long requestedNanos;
  private long electedUntilNanos;
  private boolean closed;

  /// @param leads returns whether this node leads a data shard; must take no lock
  public TimestampLeases(
      NodeId self, HlcClock clock, FloorKeeper floor, Timing timing, BooleanSupplier leads) {
    this.self = self;
    this.clock = clock;
    this.floor = floor;
    this.timing = timing;
    this.leads = leads;
    this.grantor = new LeaseGrantor(timing.grantMax().toNanos());
    this.startNanos = clock.physical().monotonicNanos();
    this.startHlc = clock.peek();
    this.electedUntilNanos = startNanos;
    this.unleasedSinceNanos = startNanos;
  }

  /// Starts holding and granting leases. Later calls do nothing.
  ///
  /// @param state at least as new as this process's registration, so that it includes every
  ///   configuration and holder that an earlier process knew
  public synchronized void start(PeerTransport transport, ClusterState state) {
    if (peers != null) {
      return;
    }
    adopt(state.getGrantors());
    if (transport.self().number() > 1) {
      grantor.restarted(
          state.getNodesList().stream()
              .map(node -> new NodeId(node.getId()))
              .filter(node -> !node.equals(self))
              .toList(),
          startHlc,
          startNanos);
    }
    peers = transport;
    publish();
    transport.serve(SERVICE, this);
    maintain();
  }

  /// Adopts a configuration if it is newer.
  public synchronized void adopt(GrantorsRecord record) {
    if (record.getEpoch() > grantors.epoch()) {
      Grantors newer = GrantorRecords.parse(record);
      lease.adopt(newer, nowNanos());
      floor.quorum().adopt(newer);
      grantors = newer;
      publish();
      maintain();
    }
  }

  public Grantors grantors() {
    return grantors;
  }

  /// Returns the number of nodes that hold a grant from this node.
  public int holderCount() {
    return holders.size();
  }

  /// Returns whether this node may assign timestamps.
  public boolean valid() {
    return lease.valid(nowNanos(), clock.peek());
  }

  /// Returns whether this node has been without its lease for less than roughly `limit`, which
  /// stretches while the process lacks CPU.
  public boolean isUnleasedForLessThan(Duration limit) {
    return nowNanos() - unleasedSinceNanos < clock.physical().stretch(limit.toNanos());
  }

  /// Returns the epoch to acknowledge to the system shard (see {@link GrantorChange}), or 0.
  public synchronized long acknowledgedEpoch() {
    return peers != null && grantor.holdersAdopted(grantors.epoch()) ? grantors.epoch() : 0;
  }

  /// Requests the lease right after an election, so that the round trip overlaps the term's first
  /// entry.
  public synchronized void elected() {
    electedUntilNanos = nowNanos() + ELECTED_NANOS;
    maintain();
  }

  /// Expires grants, and renews or releases this node's lease. Called periodically and when
  /// leadership changes.
  public void tick() {
    synchronized (this) {
      grantor.expire(nowNanos());
      publishIfChanged();
      maintain();
    }
    floor.wake();
  }

  /// Releases this node's lease permanently. The node continues to grant leases.
  public synchronized void close() {
    closed = true;
    maintain();
  }

  private void maintain() {
    PeerTransport transport = peers;
    long now = nowNanos();
    if (!requested || valid()) {
      unleasedSinceNanos = now;
    }
    if (transport == null || !grantors.enabled()) {
      return;
    }
    if (!closed && (leads.getAsBoolean() || now - electedUntilNanos < 0)) {
      if (!valid() || now - requestedNanos >= renewalNanos(transport)) {
        requested = true;
        requestedNanos = now;
        send(transport, grantors.all(), clock.now(), timing.requested().toNanos());
      }
    } else if (requested || !listedBy.isEmpty()) {
      // A grantor also lists this node after a restart of either, or if a release was lost.
      Set<NodeId> targets = new HashSet<>(listedBy);
      listedBy.removeAll(targets);
      targets.addAll(grantors.all());
      requested = false;
      long sequence = clock.now();
      lease.release(sequence);
      send(transport, targets, sequence, 0);
    }
  }

  /// Returns the interval between requests. Where all nodes lack CPU it grows to half the lease.
  private long renewalNanos(PeerTransport transport) {
    long usual = timing.renewEvery().toNanos();
    return Math.max(
        usual, Math.min(usual * transport.sharedSlowdown(), timing.requested().toNanos() / 2));
  }

  private void send(
      PeerTransport transport, Collection<NodeId> targets, long sequence, long leaseNanos) {
    long sentNanos = nowNanos();
    var request =
        TimestampLeaseRequest.newBuilder()
            .setSequence(sequence)
            .setEpoch(grantors.epoch())
            .setLeaseNanos(leaseNanos)
            .build();
    for (NodeId target : targets) {
      if (target.equals(self)) {
        granted(self, sequence, sentNanos, grant(self, request));
      } else if (transport.connected(target).isPresent()) {
        // After a failure, the next tick retries.
        var _ =
            transport
                .request(target, SERVICE, PeerMessage.of(request.toByteArray()), REQUEST_TIMEOUT)
                .thenAccept(body -> responded(target, sequence, sentNanos, body));
      }
    }
  }

  private void responded(NodeId from, long sequence, long sentNanos, byte[] body) {
    try {
      granted(from, sequence, sentNanos, TimestampLeaseResponse.parseFrom(body));
    } catch (InvalidProtocolBufferException e) {
      log.atWarn().addKeyValue("node", from).setCause(e).log("malformed timestamp lease response");
    }
  }

  private synchronized void granted(
      NodeId from, long sequence, long sentNanos, TimestampLeaseResponse response) {
    adopt(response.getGrantors());
    lease.granted(from, sequence, sentNanos, response.getLeaseNanos());
  }

  @Override
  public void request(Incarnation from, byte[] body, PeerResponder responder) {
    try {
      responder.ok(
          PeerMessage.of(grant(from.node(), TimestampLeaseRequest.parseFrom(body)).toByteArray()));
    } catch (InvalidProtocolBufferException e) {
      responder.fail("malformed timestamp lease request: " + e.getMessage());
    }
    floor.wake();
  }

  private synchronized TimestampLeaseResponse grant(NodeId holder, TimestampLeaseRequest request) {
    var response = TimestampLeaseResponse.newBuilder().setGrantors(GrantorRecords.record(grantors));
    if (request.getLeaseNanos() > 0) {
      response.setLeaseNanos(
          grantor.grant(
              holder,
              request.getSequence(),
              request.getEpoch(),
              request.getLeaseNanos(),
              nowNanos()));
    } else {
      grantor.release(holder, request.getSequence());
    }
    publishIfChanged();
    return response.build();
  }

  private void publishIfChanged() {
    if (!holders.equals(grantor.holders())) {
      publish();
    }
  }

  /// Replaces the report and sends it to all peers, whose responses may wait for a former holder.
  private void publish() {
    PeerTransport transport = peers;
    if (transport == null || !grantors.enabled()) {
      return;
    }
    holders = grantor.holders();
    floor.quorum().ownHolders(holders);
    report =
        PeerMessage.of(
            GrantorReport.newBuilder()
                .addAllHolders(GrantorRecords.ids(holders))
                .setGrantors(GrantorRecords.record(grantors))
                .build()
                .toByteArray());
    transport.peers().forEach(peer -> transport.requestClock(peer, Long.MAX_VALUE));
  }

  /// Returns the report for a frame whose clock has been read; null if there is none yet.
  public @Nullable PeerMessage report() {
    return report;
  }

  /// Records a peer's report. Returns false if it is malformed.
  public boolean reported(NodeId from, long hlc, byte[] bytes) {
    ParsedReport known = peerReports.get(from);
    if (known == null || !Arrays.equals(known.bytes, bytes)) {
      try {
        GrantorReport parsed = GrantorReport.parseFrom(bytes);
        adopt(parsed.getGrantors());
        known = new ParsedReport(bytes, GrantorRecords.nodes(parsed.getHoldersList()));
      } catch (InvalidProtocolBufferException e) {
        log.atWarn().addKeyValue("node", from).setCause(e).log("malformed grantor report");
        return false;
      }
      peerReports.put(from, known);
    }
    if (known.holders.contains(self)) {
      listedBy.add(from);
    }
    floor.quorum().reported(from, hlc, known.holders);
    floor.wake();
    return true;
  }

  private long nowNanos() {
    return clock.physical().monotonicNanos();
  }
}
