package io.halcyon.txn.floor;

import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks rule C2 for one incarnation of a node: a version at c is acknowledged or returned only
/// when every member has reported an HLC at or above c.
///
/// This member floor applies below cluster version 12 and during the upgrade; {@link QuorumFloor}
/// replaces it.
///
/// A member is a (node, incarnation) pair, including joining members and this node. This node's
/// clock is not stored here; {@link #passed} takes it as an argument. A reported clock is always a
/// lower bound, because a member's clock never goes back.
///
/// Before a response that exposes c, the caller checks `passed(c)` and then the liveness lease
/// ({@link io.halcyon.txn.liveness.LeaseHolder#holds}, with the session from the start of the
/// operation). In any other order, a member that joined in between could serve below c.
///
/// A node that rejoins creates a new floor. A response never mixes two member sets, because its
/// session ended with the old set.
///
/// Thread-safe. {@link #recordClock}, {@link #floor} and {@link #passed} take no lock and allocate
/// nothing. {@link #join} and {@link #leave} are rare and copy the set. Correctness requires all
/// state to be volatile: a member that adds a joining node and *then* reads its clock for the reply
/// thereby reports every c that passed the floor without that node.
public final class Floor {
  private record Slot(Incarnation member, AtomicLong clock) {
    void raise(long hlc) {
      long known = clock.get();
      while (known < hlc && !clock.compareAndSet(known, hlc)) {
        known = clock.get();
      }
    }
  }

  private final Incarnation self;
  private volatile Slot[] others = {};

  public Floor(Incarnation self) {
    this.self = self;
  }

  /// Adds a member, which may still be joining. For a known member, only raises the clock.
  public synchronized void join(Incarnation member, long hlc) {
    if (member.equals(self)) {
      return;
    }
    Slot known = find(member);
    if (known != null) {
      known.raise(hlc);
      return;
    }
    Slot[] grown = Arrays.copyOf(others, others.length + 1);
    grown[others.length] = new Slot(member, new AtomicLong(hlc));
    others = grown;
  }

  /// Removes a member that was declared down or superseded by a newer incarnation of its node, and
  /// that therefore cannot serve any more.
  public synchronized void leave(Incarnation member) {
    others = Arrays.stream(others).filter(slot -> !slot.member.equals(member)).toArray(Slot[]::new);
  }

  /// Records that a node's clock has reached `hlc`, whichever incarnation reported it. A node's
  /// clock never goes back, even across restarts (C3), so the value holds for every incarnation
  /// that can still serve.
  public void recordNodeClock(NodeId node, long hlc) {
    for (Slot slot : others) {
      if (slot.member().node().equals(node)) {
        slot.raise(hlc);
      }
    }
  }

  /// Records that a member's clock has reached `hlc`. Unknown members are ignored.
  public void recordClock(Incarnation member, long hlc) {
    Slot known = find(member);
    if (known != null) {
      known.raise(hlc);
    }
  }

  /// Returns the lowest clock reported by the other members; `Long.MAX_VALUE` if there are none.
  public long floor() {
    long least = Long.MAX_VALUE;
    for (Slot slot : others) {
      least = Math.min(least, slot.clock.get());
    }
    return least;
  }

  /// Returns whether the floor allows a version at `ts` to be returned.
  ///
  /// @param ownHlc this node's HLC, read before this call; this node is a member too
  public boolean passed(long ts, long ownHlc) {
    return ownHlc >= ts && floor() >= ts;
  }

  /// Returns whether `member` is in the floor set, which includes this node.
  public boolean has(Incarnation member) {
    return find(member) != null || member.equals(self);
  }

  /// Returns all members, including this node.
  public Set<Incarnation> members() {
    return Stream.concat(Stream.of(self), Arrays.stream(others).map(slot -> slot.member))
        .collect(Collectors.toUnmodifiableSet());
  }

  /// Returns the other members that have not reported a clock at or above `ts`. The caller pings
  /// them, and names them when a response is delayed for long.
  public Set<Incarnation> lagging(long ts) {
    Set<Incarnation> lagging = new HashSet<>();
    for (Slot slot : others) {
      if (slot.clock.get() < ts) {
        lagging.add(slot.member);
      }
    }
    return Collections.unmodifiableSet(lagging);
  }

  public Incarnation self() {
    return self;
  }

  private @Nullable Slot find(Incarnation member) {
    long number = member.number();
    long node = member.node().value();
    for (Slot slot : others) {
      if (slot.member.number() == number && slot.member.node().value() == node) {
        return slot;
      }
    }
    return null;
  }
}
