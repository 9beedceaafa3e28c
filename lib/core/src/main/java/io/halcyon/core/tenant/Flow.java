package io.halcyon.core.tenant;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// A node in the tree of a {@link FairQueue}: the root, a database, or a role in a database.
///
/// A flow's *virtual time* is the time for which it has held slots, divided by its weight. The
/// waiting sibling with the lowest goes next. A flow that becomes active starts no lower than the
/// active ones, so idle time earns no credit. This is start-time fair queuing (Goyal, Vin and
/// Cheng, 1996), except that work is charged while it runs, because its length is unknown.
///
/// Guarded by the queue's lock.
final class Flow {
  /// A flow that has waited this long goes first, so that no weight makes its requests time out.
  static final long STARVED_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// The waiting work of a role, oldest first.
  final Deque<FairQueue.Ticket> tickets = new ArrayDeque<>(2);

  int running;
  int waiting;

  private final Map<Integer, Flow> children = new HashMap<>(4);
  private int weight = 1;
  private double virtualTime;
  // The lowest virtual time of the active children; it never decreases.
  private double childrenTime;
  // When it last started work, or began to wait.
  private long servedNanos;

  /// Counts a waiting request of a child, and returns that child.
  Flow enqueueIn(int id, int childWeight, long nowNanos) {
    Flow child = children.get(id);
    if (child == null || !child.isActive()) {
      advance();
      child = children.computeIfAbsent(id, absent -> new Flow());
      child.virtualTime = Math.max(child.virtualTime, childrenTime);
    }
    child.weight = childWeight;
    if (child.waiting++ == 0) {
      child.servedNanos = nowNanos;
    }
    return child;
  }

  /// Follows the active children, and forgets the idle ones that are no longer ahead of them.
  private void advance() {
    double lowest = Double.MAX_VALUE;
    for (Flow child : children.values()) {
      if (child.isActive()) {
        lowest = Math.min(lowest, child.virtualTime);
      }
    }
    if (lowest == Double.MAX_VALUE) {
      children.clear();
      childrenTime = 0;
    } else {
      childrenTime = Math.max(childrenTime, lowest);
      children.values().removeIf(child -> !child.isActive() && child.virtualTime <= childrenTime);
    }
  }

  private boolean isActive() {
    return running + waiting > 0;
  }

  /// Returns the child whose turn it is. One must be waiting.
  Flow next(long nowNanos) {
    Flow best = null;
    for (Flow child : children.values()) {
      if (child.waiting > 0 && (best == null || child.precedes(best, nowNanos))) {
        best = child;
      }
    }
    return Objects.requireNonNull(best);
  }

  private boolean precedes(Flow other, long nowNanos) {
    if (isStarved(nowNanos) || other.isStarved(nowNanos)) {
      return servedNanos - other.servedNanos < 0;
    }
    return virtualTime == other.virtualTime
        ? running < other.running
        : virtualTime < other.virtualTime;
  }

  private boolean isStarved(long nowNanos) {
    return nowNanos - servedNanos >= STARVED_NANOS;
  }

  /// Counts a waiting request of a child as running.
  void startIn(Flow child, long nowNanos) {
    if (child.isStarved(nowNanos)) {
      // Otherwise turns out of order would add up to a debt that outlasts a change of its weight.
      advance();
      child.virtualTime = Math.min(child.virtualTime, childrenTime);
    }
    child.servedNanos = nowNanos;
    child.waiting--;
    child.running++;
  }

  void charge(long nanos) {
    virtualTime += (double) nanos / weight;
  }

  /// Returns the number of flows below this one.
  int descendants() {
    return children.values().stream().mapToInt(child -> 1 + child.descendants()).sum();
  }
}
