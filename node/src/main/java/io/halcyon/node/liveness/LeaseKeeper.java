package io.halcyon.node.liveness;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.SystemLeaderCalls;
import io.halcyon.proto.internal.v1.RenewLeaseRequest;
import io.halcyon.proto.internal.v1.RenewLeaseResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.rpc.state.ClusterDeltas;
import io.halcyon.txn.liveness.LeaseHolder;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Maintains this node's liveness lease (rule C3): renews it at the system shard's leader, and
/// reports whether it is valid.
///
/// Thread-safe. {@link #renew} blocks; a timer starts each call on a separate thread.
public final class LeaseKeeper {
  private static final Logger log = LoggerFactory.getLogger(LeaseKeeper.class);

  private final HlcClock clock;
  private final LongSupplier grantorsEpoch;
  private final SystemLeaderCalls systemLeader;
  private final ClusterView view;
  private final Supplier<NodeLatencySampler.Reading> latency;
  private final Consumer<Incarnation> declaredDown;
  private final LeaseHolder holder = new LeaseHolder();
  private volatile long leaseNanos;
  // The activated incarnation; null while joining. A grant from before the activation does not
  // allow serving.
  private volatile @Nullable Incarnation activated;
  // The registered incarnation; null while there is none.
  private final AtomicReference<@Nullable Incarnation> registered = new AtomicReference<>();

  /// @param view receives the system leader's cluster state with a renewal, if the view is out of
  ///   date
  /// @param latency supplies this node's current disk and network latency, which every request
  ///   reports
  /// @param declaredDown called when the cluster has declared the registered incarnation down; the
  ///   node must then rejoin
  public LeaseKeeper(
      HlcClock clock,
      LongSupplier grantorsEpoch,
      SystemLeaderCalls systemLeader,
      ClusterView view,
      Supplier<NodeLatencySampler.Reading> latency,
      Consumer<Incarnation> declaredDown) {
    this.clock = clock;
    this.grantorsEpoch = grantorsEpoch;
    this.systemLeader = systemLeader;
    this.view = view;
    this.latency = latency;
    this.declaredDown = declaredDown;
  }

  /// Records that the incarnation is registered. Its lease is renewed from now on.
  public void registered(Incarnation self) {
    registered.set(self);
  }

  /// Records that the incarnation is active. Its lease counts as valid from now on (rule C3).
  public void activated(Incarnation self) {
    activated = self;
  }

  /// Sends one renewal request. Does nothing while no incarnation is registered.
  public void renew() {
    Incarnation self = registered.get();
    if (self == null) {
      return;
    }
    NodeLatencySampler.Reading reading = latency.get();
    ClusterState known = view.current();
    // The lease is timed on the monotonic clock, from before the request is sent.
    long request = holder.requestSent(clock.physical().monotonicNanos());
    RenewLeaseResponse response;
    try {
      response =
          systemLeader.renewLease(
              RenewLeaseRequest.newBuilder()
                  .setNodeId(self.node().value())
                  .setIncarnation(self.number())
                  // Read the epoch before the clock: see GrantorChange.
                  .setGrantorsEpoch(grantorsEpoch.getAsLong())
                  .setHlc(clock.tick())
                  .setWallMillis(clock.physical().millis())
                  .setLogSyncMicros(reading.syncMicros())
                  .setPeerMicros(reading.peerMicros())
                  .setStateVersion(known.getVersion())
                  .build());
    } catch (HalcyonException e) {
      log.atDebug().addKeyValue("failure", e.failure().message()).log("lease not renewed");
      return;
    }
    if (!clock.merge(response.getHlc())) {
      log.atWarn().log("lease answer refused: the system shard's clock is too far ahead");
      return;
    }
    if (response.getGranted()) {
      leaseNanos = response.getLeaseMillis() * 1_000_000L;
      holder.granted(request, leaseNanos);
    } else {
      lost(self);
    }
    if (response.hasState()) {
      view.offer(ClusterDeltas.decode(known, response.getState()));
    }
  }

  /// Ends the lease of an incarnation that was declared down or superseded.
  public void lost(Incarnation self) {
    if (registered.compareAndSet(self, null)) {
      activated = null;
      holder.lost();
      log.atWarn().addKeyValue("node", self).log("declared down: joining again");
      declaredDown.accept(self);
    }
  }

  /// Ends the lease without rejoining, because the node is closing.
  public void close() {
    registered.set(null);
    activated = null;
    holder.lost();
  }

  public boolean valid() {
    return activated != null && holder.valid(clock.physical().monotonicNanos());
  }

  /// Returns whether the lease is valid, or has lapsed only for as long as this process's lack of
  /// CPU explains. For readiness; nothing may be served on its strength.
  public boolean isRecent() {
    long length = leaseNanos;
    long graceNanos = clock.physical().stretch(length) - length;
    return activated != null && holder.valid(clock.physical().monotonicNanos() - graceNanos);
  }
}
