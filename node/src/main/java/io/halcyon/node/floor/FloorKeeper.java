package io.halcyon.node.floor;

import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.txn.floor.QuorumFloor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Delays each response until the floor has reached the timestamps that it exposes (rule C2), and
/// requests the clocks that advance the floor.
///
/// Thread-safe. A task runs on the thread that delivers a clock reading, or on the caller's.
public final class FloorKeeper {
  /// Requests the HLC of other nodes. Their responses arrive through {@link #onClockReading}.
  public interface ClockRequester {
    /// Requests the clocks of some nodes. Must not block, and costs nothing for a node to which a
    /// message is being sent anyway.
    ///
    /// @param timestamp a node may be skipped if it was sent a request since the local clock
    ///   reached this timestamp
    void ask(Set<NodeId> members, long timestamp);

    /// Returns whether replicating a new entry of the shard already returns the node's clock.
    default boolean replicationReturnsClock(ShardId shard, NodeId node) {
      return false;
    }
  }

  /// With fewer peers, replication returns at least half of their clocks anyway.
  private static final int AGGREGATED_PEERS_MIN = 5;

  private record Waiter(long timestamp, Runnable task) {}

  private final QuorumFloor quorum;
  private final HlcClock clock;
  private final ClockRequester clockRequester;
  private volatile @Nullable FloorAggregator aggregator;
  // Guarded by itself.
  private final PriorityQueue<Waiter> waiters =
      new PriorityQueue<>(Comparator.comparingLong(Waiter::timestamp));
  private volatile long earliest = Long.MAX_VALUE;
  private final AtomicLong earliestBefore = new AtomicLong();
  private final AtomicLong earliestAtReminder = new AtomicLong();

  public FloorKeeper(QuorumFloor quorum, HlcClock clock, ClockRequester clockRequester) {
    this.quorum = quorum;
    this.clock = clock;
    this.clockRequester = clockRequester;
  }

  /// Returns the greatest timestamp that a response may expose now.
  public long floor() {
    return quorum.floor(clock.peek());
  }

  /// Starts sharing clock exchanges with other nodes.
  ///
  /// @return the handler for the messages of their aggregators
  BiConsumer<NodeId, FloorAggregator.Message> aggregate(FloorAggregator.Host host) {
    var started = new FloorAggregator(quorum.self(), quorum, clock, host, AGGREGATED_PEERS_MIN);
    aggregator = started;
    return (from, message) -> {
      started.onMessage(from, message);
      wake();
    };
  }

  /// Returns whether this node currently gets its floor through an aggregator.
  public boolean aggregated() {
    FloorAggregator current = aggregator;
    return current != null && current.active();
  }

  QuorumFloor quorum() {
    return quorum;
  }

  /// Returns whether a response may expose `timestamp` now.
  public boolean passed(long timestamp) {
    return quorum.passed(timestamp, clock.peek());
  }

  private Set<NodeId> lagging(long timestamp) {
    return quorum.lagging(timestamp, clock.peek());
  }

  /// Requests clocks for `timestamp`, which was assigned to the next entry of `shard`, so that the
  /// floor has normally passed it before the entry commits.
  public void onTimestampAssigned(ShardId shard, long timestamp) {
    Set<NodeId> others = lagging(timestamp);
    others.removeIf(member -> clockRequester.replicationReturnsClock(shard, member));
    requestClocks(others, timestamp);
  }

  private void requestClocks(Set<NodeId> members, long timestamp) {
    FloorAggregator current = aggregator;
    if (current == null || !current.delegate(timestamp, members.size())) {
      requestClocksDirectly(members, timestamp);
    }
  }

  private void requestClocksDirectly(Set<NodeId> members, long timestamp) {
    if (!members.isEmpty()) {
      clockRequester.ask(members, timestamp);
    }
  }

  /// Runs the task once the floor has passed `timestamp`; immediately if it already has.
  public void whenPassed(long timestamp, Runnable task) {
    if (passed(timestamp)) {
      task.run();
      return;
    }
    synchronized (waiters) {
      waiters.add(new Waiter(timestamp, task));
      earliest = Math.min(earliest, timestamp);
    }
    // A clock reading may have arrived between the check and the registration.
    wake();
    if (!passed(timestamp)) {
      requestClocks(lagging(timestamp), timestamp);
    }
  }

  /// Records a node's HLC reading, from any of its incarnations. A node's clock never goes back, so
  /// the current incarnation's clock is at least as high (C3).
  ///
  /// @return false if the reading is rejected as too far ahead; the caller must ignore its message
  public boolean onClockReading(NodeId node, long hlc) {
    if (!clock.merge(hlc)) {
      return false;
    }
    quorum.recordClock(node, hlc);
    wake();
    return true;
  }

  /// Repeats the clock requests that responses are waiting for. Called periodically, because a
  /// request can be lost with its connection.
  public void retryClockRequests() {
    long waiting = earliest;
    // Under aggregation some response is always waiting for the next round.
    boolean overdue = earliestAtReminder.getAndSet(waiting) == waiting || !aggregated();
    if (overdue && waiting != Long.MAX_VALUE && !passed(waiting)) {
      requestClocksDirectly(lagging(waiting), Long.MAX_VALUE);
    }
  }

  /// Returns the nodes whose clocks a response has been waiting for since at least the last call.
  public Set<NodeId> silentNodes() {
    long waiting = earliest;
    boolean stuck = earliestBefore.getAndSet(waiting) == waiting && waiting != Long.MAX_VALUE;
    return stuck ? lagging(waiting) : Set.of();
  }

  /// Returns whether a node's clock is known to have reached a timestamp.
  public boolean hasClockReached(NodeId node, long timestamp) {
    return node.equals(quorum.self()) || quorum.hasReached(node, timestamp);
  }

  /// Returns the number of delayed responses.
  public int waiterCount() {
    synchronized (waiters) {
      return waiters.size();
    }
  }

  void wake() {
    FloorAggregator current = aggregator;
    if (current != null) {
      current.floorChanged();
    }
    if (earliest == Long.MAX_VALUE || !passed(earliest)) {
      return;
    }
    List<Runnable> woken = new ArrayList<>();
    synchronized (waiters) {
      long now = Math.min(clock.peek(), floor());
      while (!waiters.isEmpty() && waiters.element().timestamp() <= now) {
        woken.add(waiters.remove().task());
      }
      earliest = waiters.isEmpty() ? Long.MAX_VALUE : waiters.element().timestamp();
    }
    woken.forEach(Runnable::run);
  }
}
