package io.halcyon.router.rpc;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.version.Finalization;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.RelayedLink;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.Threads;
import io.halcyon.rpc.version.ClusterVersions;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chooses the path of all new connections to one node (docs/adr/0105-relayed-connections.md).
///
/// | path | event | next path |
/// |---|---|---|
/// | suspect | a relay reaches the node, and then the direct link does not | through that relay |
/// | suspect | no relay reaches the node, or the direct link does | direct |
/// | relayed | the direct link answers three probes in a row | direct |
/// | relayed | the node is down, or has left the cluster | direct |
///
/// No connection waits for this choice, so a dead node fails its calls as early as without it. A
/// thread runs only while the path is suspect or relayed.
///
/// Thread-safe.
final class NodeRoute implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NodeRoute.class);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
  private static final int RELAYS_PROBED_MAX = 3;

  /// Keeps a flapping link from moving the connections back and forth.
  private static final int PROBES_BEFORE_RETURN = 3;

  private final String address;
  private final ClusterView view;
  private final EventLoops loops;
  private final Set<ManagedChannel> channels = ConcurrentHashMap.newKeySet();
  private final Semaphore suspicions = new Semaphore(0);
  private volatile NodePath path;
  private volatile @Nullable NodePath draining;
  // These two are guarded by this object's lock.
  private @Nullable Thread prober;
  private boolean closed;

  NodeRoute(String address, ClusterView view, EventLoops loops) {
    this.address = address;
    this.view = view;
    this.loops = loops;
    this.path = NodePath.direct(loops, this::onSuspect);
  }

  ManagedChannel open(Function<ChannelFactory<? extends Channel>, ManagedChannel> build) {
    ChannelFactory<Channel> sockets = () -> path.newChannel();
    ManagedChannel channel = build.apply(sockets);
    channels.removeIf(ManagedChannel::isShutdown);
    channels.add(channel);
    return channel;
  }

  /// The unanswered ping may be that of a tunnel which the router has left, but still has calls.
  void suspect() {
    NodePath left = draining;
    if (left != null) {
      draining = null;
      left.abort();
    }
    path.suspect();
  }

  /// Describes the link if it is relayed, without the router's address.
  Optional<RelayedLink> relayedLink() {
    NodePath current = path;
    return target()
        .filter(_ -> current.isRelayed())
        .map(node ->
            RelayedLink.newBuilder().setNode(node.getId()).setRelay(current.relayNode()).build());
  }

  /// Returns the node at this address, if it may be reached through a relay.
  private Optional<NodeRecord> target() {
    ClusterState state = view.current().state();
    return state.getNodesList().stream()
        .filter(node -> node.getRpcAddress().equals(address))
        .filter(node -> node.getLiveness() != NodeRecord.Liveness.DOWN)
        .filter(_ -> Finalization.isDone(ClusterVersions.of(state)))
        .findFirst();
  }

  private synchronized void onSuspect(NodePath suspect) {
    if (closed || !suspect.equals(path)) {
      return;
    }
    if (prober != null) {
      suspicions.release();
    } else if (target().isPresent()) {
      prober = Threads.unstarted("halcyon-route", this::probeUntilDirect);
      prober.start();
    }
  }

  private void probeUntilDirect() {
    int answers = 0;
    try {
      for (NodeRecord node = nextToProbe(); node != null; node = nextToProbe()) {
        if (path.isSuspect()) {
          answers = 0;
          recover(node.getId());
        } else if (path.isRelayed()) {
          answers = directLinkAnswersInInterval() ? answers + 1 : 0;
          if (answers == PROBES_BEFORE_RETURN) {
            answers = 0;
            switchTo(NodePath.direct(loops, this::onSuspect));
            // Calls in progress finish in their tunnels, as on a connection of maximum age.
            channels.forEach(ManagedChannel::enterIdle);
          }
        }
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  /// Returns the node; null if the prober is to end.
  private @Nullable NodeRecord nextToProbe() {
    NodeRecord node = target().orElse(null);
    if (node == null && path.isRelayed()) {
      switchTo(NodePath.direct(loops, this::onSuspect));
    }
    synchronized (this) {
      suspicions.drainPermits();
      if (closed || node == null || !(path.isSuspect() || path.isRelayed())) {
        prober = null;
        return null;
      }
      return node;
    }
  }

  /// A node that was only slow answers a new connection on the same path, which ends the suspicion.
  private void recover(long node) throws InterruptedException {
    ManagedChannel probe = path.probe(address);
    try {
      var _ = suspicions.tryAcquire(stretched(PROBE_TIMEOUT), TimeUnit.NANOSECONDS);
      if (path.isSuspect()) {
        search(node);
      }
    } finally {
      probe.shutdownNow();
    }
  }

  private void search(long node) throws InterruptedException {
    long began = SystemClock.INSTANCE.monotonicNanos();
    NodePath relayed = firstToAnswer(relayedPaths(node), stretched(PROBE_TIMEOUT));
    if (relayed == null) {
      if (path.isRelayed() && path.isSuspect()) {
        switchTo(NodePath.direct(loops, this::onSuspect));
      }
      return;
    }
    try {
      // The node may have just started, or be far away. So the direct link gets another attempt,
      // and at least as much time as the relay has needed.
      long nanos =
          Math.max(
              stretched(NodePath.ANSWER_TIMEOUT), SystemClock.INSTANCE.monotonicNanos() - began);
      NodePath direct = firstToAnswer(List.of(NodePath.direct(loops, this::onSuspect)), nanos);
      if (!path.isSuspect()) {
        return;
      }
      if (direct == null || path.isRelayed()) {
        switchTo(direct == null ? relayed : direct);
      } else {
        path.trust();
      }
    } finally {
      if (!relayed.equals(path)) {
        relayed.close();
      }
    }
  }

  /// Draws the relays at random, which spreads the routers and tries others in the next search.
  private List<NodePath> relayedPaths(long target) {
    List<NodeRecord> others = new ArrayList<>(view.current().state().getNodesList());
    others.removeIf(
        node -> node.getId() == target || node.getLiveness() != NodeRecord.Liveness.ACTIVE);
    List<NodePath> paths = new ArrayList<>();
    while (!others.isEmpty() && paths.size() < RELAYS_PROBED_MAX) {
      NodeRecord relay = others.remove((int) Randomness.below(others.size()));
      paths.add(NodePath.through(relay, target, loops, this::onSuspect));
    }
    return paths;
  }

  /// Probes all paths at once, and closes all but the one that it returns.
  private @Nullable NodePath firstToAnswer(List<NodePath> paths, long timeoutNanos)
      throws InterruptedException {
    BlockingQueue<NodePath> answered = new LinkedBlockingQueue<>();
    List<ManagedChannel> probes = new ArrayList<>();
    NodePath first = null;
    try {
      for (NodePath each : paths) {
        var _ = each.answered().thenAccept(answered::add);
        probes.add(each.probe(address));
      }
      first = answered.poll(timeoutNanos, TimeUnit.NANOSECONDS);
      return first;
    } finally {
      probes.forEach(ManagedChannel::shutdownNow);
      for (NodePath each : paths) {
        if (!each.equals(first)) {
          each.close();
        }
      }
    }
  }

  /// Takes a whole interval, unless the current path becomes suspect.
  private boolean directLinkAnswersInInterval() throws InterruptedException {
    NodePath direct = NodePath.direct(loops, _ -> {});
    ManagedChannel probe = direct.probe(address);
    try {
      return !suspicions.tryAcquire(stretched(PROBE_TIMEOUT), TimeUnit.NANOSECONDS)
          && direct.answered().isDone();
    } finally {
      probe.shutdownNow();
    }
  }

  private static long stretched(Duration timeout) {
    return SystemClock.INSTANCE.stretch(timeout.toNanos());
  }

  private void switchTo(NodePath next) {
    NodePath old;
    synchronized (this) {
      if (closed) {
        return;
      }
      old = path;
      path = next;
    }
    if (next.isRelayed()) {
      log.atWarn()
          .addKeyValue("address", address)
          .addKeyValue("relay", next.relayNode())
          .log("the link to a node is broken; relaying through another node");
    } else if (old.isRelayed()) {
      log.atInfo().addKeyValue("address", address).log("no longer relaying to a node");
    }
    // Calls that wait for a connection get one on the new path, without failing.
    channels.stream()
        .filter(channel -> channel.getState(false) != ConnectivityState.READY)
        .forEach(ManagedChannel::enterIdle);
    if (old.isSuspect() && next.answered().isDone()) {
      old.abort();
    } else {
      old.drain();
      draining = old.isRelayed() ? old : null;
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      if (prober != null) {
        prober.interrupt();
      }
    }
    path.close();
  }
}
