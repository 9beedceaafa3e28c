package io.halcyon.simulation;

import io.halcyon.core.id.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/// A simulated network that drops, delays, reorders and duplicates messages. Links can be cut in
/// one or both directions.
final class Network {
  private record Link(NodeId from, NodeId to) {}

  private final Scheduler scheduler;
  private final Map<Link, Long> cutUntil = new HashMap<>();
  private double loss;
  private double slow;
  private long clientLatencyNanos;
  private long peerLatencyNanos;

  Network(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// Sets the probability that a message is lost (or, equally likely, duplicated), and the
  /// probability that it is slow.
  void weather(double lossChance, double slowChance) {
    loss = lossChance;
    slow = slowChance;
  }

  /// Sets the round trips of healthy links, which healing does not change.
  void roundTrips(long clientNanos, long peerNanos) {
    clientLatencyNanos = clientNanos / 2;
    peerLatencyNanos = peerNanos / 2;
  }

  void cut(NodeId from, NodeId to, long untilNanos) {
    if (!from.equals(to)) {
      cutUntil.put(new Link(from, to), untilNanos);
    }
  }

  void heal() {
    cutUntil.clear();
    weather(0, 0);
  }

  /// Sends a message to the process that the node runs when the message arrives.
  void send(NodeId from, Machine to, Consumer<NodeProcess> message) {
    if (cutUntil.getOrDefault(new Link(from, to.id()), 0L) <= scheduler.now()) {
      deliver(from.equals(to.id()) ? 0 : peerLatencyNanos, to.wire(), () -> to.receive(message));
    }
  }

  /// Sends a message from a client to a node.
  void send(Machine to, Consumer<NodeProcess> message) {
    deliver(clientLatencyNanos, to.wire(), () -> to.receive(message));
  }

  /// Sends a message to a client.
  void send(SimulatedProcess client, Runnable message) {
    deliver(clientLatencyNanos, client, message);
  }

  private void deliver(long latencyNanos, SimulatedProcess receiver, Runnable message) {
    int copies = scheduler.chance(loss) ? 0 : scheduler.chance(loss) ? 2 : 1;
    for (int i = 0; i < copies; i++) {
      long delay =
          scheduler.chance(slow)
              ? scheduler.between(0, 150)
              : scheduler.random().nextLong(0, 3 * Scheduler.MILLI + 1);
      scheduler.after(latencyNanos + delay, receiver, message);
    }
  }
}
