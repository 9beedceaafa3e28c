package io.halcyon.simulation;

import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A node's machine: the clock, disk and Raft logs, which outlive its process, and the running
/// process, if any.
final class Machine {
  private final SimulatedCluster cluster;
  private final NodeId id;
  private final VirtualClock clock;
  private final SimulatedProcess wire = new SimulatedProcess();
  private final Map<ShardId, RaftMember> rafts = new TreeMap<>();
  private long durableHlc;
  private long incarnations;
  private long stepNanos;
  private @Nullable NodeProcess process;

  Machine(SimulatedCluster cluster, NodeId id, VirtualClock clock) {
    this.cluster = cluster;
    this.id = id;
    this.clock = clock;
  }

  void start() {
    if (process == null) {
      cluster.trace(id, "start");
      NodeProcess started = new NodeProcess(cluster, this);
      process = started;
      started.start();
    }
  }

  void crash() {
    NodeProcess running = process;
    if (running != null) {
      cluster.trace(id, "crash");
      running.process().kill();
      rafts.values().forEach(RaftMember::stop);
      process = null;
    }
  }

  void pause(long nanos) {
    NodeProcess running = process;
    if (running != null) {
      cluster.trace(id, "pause");
      running.process().pauseUntil(cluster.scheduler().now() + nanos);
    }
  }

  /// Delivers an arriving message to the process.
  void receive(Consumer<NodeProcess> message) {
    NodeProcess running = process;
    if (running != null) {
      cluster.scheduler().after(stepNanos, running.process(), () -> message.accept(running));
    }
  }

  /// Delays every message that the node receives and every step that it takes.
  void slowDown(long nanos) {
    stepNanos = nanos;
  }

  long stepNanos() {
    return stepNanos;
  }

  NodeId id() {
    return id;
  }

  VirtualClock clock() {
    return clock;
  }

  /// Returns the process that owns the messages in flight. It is never killed or paused.
  SimulatedProcess wire() {
    return wire;
  }

  @Nullable NodeProcess running() {
    return process;
  }

  Map<ShardId, RaftMember> rafts() {
    return rafts;
  }

  long durableHlc() {
    return durableHlc;
  }

  void persistHlc(long bound) {
    durableHlc = bound;
  }

  Incarnation nextIncarnation() {
    incarnations++;
    return new Incarnation(id, incarnations);
  }

  /// Describes the machine's state, for a run that does not finish.
  String describe() {
    NodeProcess running = process;
    return "\n  "
        + id
        + (running == null ? " down" : running.membership().describe() + running.lease().describe())
        + (running != null && running.serving() ? " serving" : "")
        + " "
        + rafts.values();
  }
}
