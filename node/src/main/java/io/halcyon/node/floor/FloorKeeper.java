package io.halcyon.node.floor;

import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.txn.floor.Floor;
import io.halcyon.txn.floor.Grantors;
import io.halcyon.txn.floor.QuorumFloor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Holds answers back until the floor has passed what they show (rule C2), and sees to it that it
/// does.
///
/// The floor is the {@link QuorumFloor}. Below cluster version 12 it is the member {@link Floor},
/// and during the upgrade the lower of the two.
///
/// Thread-safe. Tasks run on the thread that brings the news, or on the caller's.
public final class FloorKeeper {
  /// Asks members for their HLC; the answers arrive as {@link #heard}.
  public interface News {
    /// Must not block, and costs nothing for a member to which a message is under way anyway.
    ///
    /// @param timestamp those need not be asked who have been since the clock reached it
    void ask(Set<NodeId> members, long timestamp);

    /// Returns whether a new entry of the shard brings news of the node by itself.
    default boolean comesWithEntries(ShardId shard, NodeId node) {
      return false;
    }
  }

  /// With fewer peers, replication brings at least half of their clocks anyway.
  private static final int AGGREGATED_PEERS_MIN = 5;

  private record Waiter(long timestamp, Runnable task) {}

  // Replaced when the node joins again as a new incarnation.
  private volatile Floor floor;
  private final QuorumFloor quorum;
  private final HlcClock clock;
  private final News news;
  private volatile @Nullable FloorAggregator aggregator;
  // Guarded by itself.
  private final PriorityQueue<Waiter> waiters =
      new PriorityQueue<>(Comparator.comparingLong(Waiter::timestamp));
  private volatile long earliest = Long.MAX_VALUE;
  private final AtomicLong earliestBefore = new AtomicLong();
  private final AtomicLong earliestAtReminder = new AtomicLong();

  public FloorKeeper(Floor floor, HlcClock clock, News news) {
    this.floor = floor;
    this.quorum = new QuorumFloor(floor.self().node());
    this.clock = clock;
    this.news = news;
  }

  /// Returns the greatest timestamp that may be shown now.
  public long floor() {
    Grantors grantors = quorum.grantors();
    return Math.min(
        grantors.needsMemberFloor() ? floor.floor() : Long.MAX_VALUE,
        grantors.enabled() ? quorum.floor(clock.peek()) : Long.MAX_VALUE);
  }

  /// Begins to share clock exchanges with other nodes.
  ///
  /// @return takes in the messages of their aggregators
  BiConsumer<NodeId, FloorAggregator.Message> aggregate(FloorAggregator.Host host) {
    var started =
        new FloorAggregator(floor.self().node(), quorum, clock, host, AGGREGATED_PEERS_MIN);
    aggregator = started;
    return (from, message) -> {
      started.received(from, message);
      wake();
    };
  }

  /// Returns whether this node gets its floor through an aggregator at present.
  public boolean aggregated() {
    FloorAggregator current = aggregator;
    return current != null && current.active();
  }

  QuorumFloor quorum() {
    return quorum;
  }

  /// Returns whether something at `timestamp` may be shown now.
  public boolean passed(long timestamp) {
    long own = clock.peek();
    Grantors grantors = quorum.grantors();
    return (!grantors.needsMemberFloor() || floor.passed(timestamp, own))
        && (!grantors.enabled() || quorum.passed(timestamp, own));
  }

  private Set<NodeId> lagging(long timestamp) {
    Set<NodeId> lagging = quorum.lagging(timestamp, clock.peek());
    if (quorum.grantors().needsMemberFloor()) {
      floor.lagging(timestamp).forEach(member -> lagging.add(member.node()));
    }
    return lagging;
  }

  /// Tells the members that `timestamp` was assigned to the next entry of `shard`, so that the
  /// floor is normally past it before the entry is committed.
  public void assigned(ShardId shard, long timestamp) {
    Set<NodeId> others = lagging(timestamp);
    others.removeIf(member -> news.comesWithEntries(shard, member));
    ask(others, timestamp);
  }

  private void ask(Set<NodeId> members, long timestamp) {
    FloorAggregator current = aggregator;
    if (current == null || !current.delegate(timestamp, members.size())) {
      askDirectly(members, timestamp);
    }
  }

  private void askDirectly(Set<NodeId> members, long timestamp) {
    if (!members.isEmpty()) {
      news.ask(members, timestamp);
    }
  }

  /// Runs the task once the floor has passed `timestamp`: now if it has.
  public void whenPassed(long timestamp, Runnable task) {
    if (passed(timestamp)) {
      task.run();
      return;
    }
    synchronized (waiters) {
      waiters.add(new Waiter(timestamp, task));
      earliest = Math.min(earliest, timestamp);
    }
    // The news may have come between the check and the registration.
    wake();
    if (!passed(timestamp)) {
      ask(lagging(timestamp), timestamp);
    }
  }

  /// Starts over with the floor of a new incarnation. What was held back stays so until the new
  /// floor passes it; its answers then fail, because their session has ended.
  public void begin(Floor next) {
    floor = next;
  }

  /// Takes in a node's HLC, whichever of its incarnations told it: a node's clock never goes back,
  /// so the present incarnation's is at least as high (C3).
  ///
  /// @return false if it was refused as too far ahead; its message must not be acted upon
  public boolean heard(NodeId node, long hlc) {
    if (!clock.merge(hlc)) {
      return false;
    }
    floor.heardOf(node, hlc);
    quorum.heard(node, hlc);
    wake();
    return true;
  }

  /// Lets go what the floor no longer holds back; called when a member has left its set.
  public void membersChanged() {
    wake();
  }

  public Set<Incarnation> members() {
    return floor.members();
  }

  /// Asks again for the news that somebody waits for; called periodically, since a question can be
  /// lost with its connection.
  public void remind() {
    long waiting = earliest;
    // Under aggregation some response is always waiting for the next round.
    boolean overdue = earliestAtReminder.getAndSet(waiting) == waiting || !aggregated();
    if (overdue && waiting != Long.MAX_VALUE && !passed(waiting)) {
      askDirectly(lagging(waiting), Long.MAX_VALUE);
    }
  }

  /// Returns the members that an answer has been waiting for since the last call, at least.
  public Set<NodeId> silent() {
    long waiting = earliest;
    boolean stuck = earliestBefore.getAndSet(waiting) == waiting && waiting != Long.MAX_VALUE;
    return stuck ? lagging(waiting) : Set.of();
  }

  /// Returns whether a member's clock is known to have reached a timestamp.
  public boolean heardSince(Incarnation member, long timestamp) {
    return floor.has(member) && !floor.lagging(timestamp).contains(member);
  }

  /// Returns how many answers are held back.
  public int waiting() {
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
      // The own clock first: see Floor.passed.
      long own = clock.peek();
      long now = Math.min(own, floor());
      while (!waiters.isEmpty() && waiters.element().timestamp() <= now) {
        woken.add(waiters.remove().task());
      }
      earliest = waiters.isEmpty() ? Long.MAX_VALUE : waiters.element().timestamp();
    }
    woken.forEach(Runnable::run);
  }
}
