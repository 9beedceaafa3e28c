package io.halcyon.testkit;

import io.halcyon.node.Node;
import io.halcyon.node.NodeConfig;
import io.halcyon.proto.v1.NodeCapacity;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One node of an {@link EmbeddedCluster}, which can be paused, stopped and started again with its
/// data.
///
/// Thread-safe; starting and stopping wait for each other.
public final class EmbeddedNode implements AutoCloseable {
  private final int number;
  private final NodeConfig config;
  private final NodeCapacity capacity;
  private final ClusterNetwork network;
  private final TestClock clock = new TestClock();
  private @Nullable Node running; // guarded by this
  private boolean paused; // guarded by this

  EmbeddedNode(int number, NodeConfig config, ClusterNetwork network, NodeCapacity capacity) {
    this.capacity = capacity;
    this.number = number;
    this.config = config;
    this.network = network;
  }

  /// Returns the node's number, counted from 1.
  public int number() {
    return number;
  }

  public NodeConfig config() {
    return config;
  }

  /// Returns the node's wall clock. Its offset survives restarts of the node.
  public TestClock clock() {
    return clock;
  }

  /// Returns the running node, empty while it is stopped. Calls on a paused node may block until it
  /// resumes.
  public synchronized Optional<Node> running() {
    return Optional.ofNullable(running);
  }

  /// Starts the node with the data it has; without effect while it runs. Returns before it has
  /// joined: see {@link EmbeddedCluster#awaitReady}.
  public EmbeddedNode start() throws IOException {
    return start(config);
  }

  /// Starts the node with other settings, which apply to this start only.
  public synchronized EmbeddedNode start(NodeConfig settings) throws IOException {
    if (running == null || running.whenClosed().isDone()) {
      resume();
      network.register(this, settings.rpcListen(), settings.peerListen());
      Node started =
          Node.start(settings, clock.physical(), network.sockets(number), () -> capacity);
      // Settings may leave the choice of a port to the node.
      network.register(this, started.addresses().rpc());
      running = started;
    }
    return this;
  }

  /// Stops the node as an operator would: its leaders move away first. Keeps its data. A paused
  /// node is resumed first.
  public void stop() {
    stop(Duration.ofSeconds(5));
  }

  /// @param grace how long moving the leaders away may take
  public synchronized void stop(Duration grace) {
    resume();
    Node node = running;
    running = null;
    if (node != null) {
      node.shutDown(grace);
    }
  }

  /// Stops the node abruptly: the other nodes are not notified, and its shards lose their leaders.
  /// Keeps its data. This is the closest equivalent of `kill -9` within one JVM, except that it
  /// closes the files.
  public synchronized void kill() {
    Node node = running;
    running = null;
    // Frozen threads cannot terminate. The network stays blocked, so that they send nothing more.
    clock.thaw();
    try {
      if (node != null) {
        node.close();
      }
    } finally {
      resume();
    }
  }

  /// Freezes the node, like `SIGSTOP` or a long garbage collection. It sends and receives nothing,
  /// its connections stay open, and each of its threads blocks at its next reading of the clock.
  /// Time goes on, so the node's leases expire.
  ///
  /// Threads that never read the node's clock, such as RocksDB's compactions and Ratis's timers,
  /// keep running.
  ///
  /// @throws IllegalStateException if the node is stopped
  public synchronized void pause() {
    if (running == null) {
      throw new IllegalStateException("node " + number + " is stopped and cannot be paused");
    }
    paused = true;
    network.pause(this);
    clock.freeze();
  }

  /// Ends a {@link #pause}; the node then receives what was sent to it meanwhile. Has no effect on
  /// a node that is not paused.
  public synchronized void resume() {
    if (paused) {
      paused = false;
      clock.thaw();
      network.resume(this);
    }
  }

  public synchronized boolean paused() {
    return paused;
  }

  synchronized String state() {
    if (running == null) {
      return "stopped";
    }
    return paused ? "paused" : ready() ? "ready" : "not ready";
  }

  /// Returns whether the node runs, takes part in the cluster, and each of its shards has a leader.
  public synchronized boolean ready() {
    return running != null && !paused && running.ready();
  }

  @Override
  public void close() {
    kill();
  }
}
