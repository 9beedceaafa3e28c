package io.halcyon.node.floor;

import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.txn.floor.QuorumFloor;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Lets the leaders of a large, busy cluster share their clock exchanges
/// (docs/internals/clocks-and-leases.md#aggregation).
///
/// A leader sends one request to the *aggregator*, the first grantor that responds. The aggregator
/// requests the clocks of all nodes in rate-limited *rounds*, and replies with its {@link
/// QuorumFloor}. A floor stays valid forever and on every node, so safety depends only on the
/// relayed value. Every node runs both sides.
///
/// Thread-safe; never blocks.
public final class FloorAggregator {
  /// The window over which savings are compared with the cost of rounds.
  private static final long WINDOW_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long REPORT_NANOS = WINDOW_NANOS / 4;

  /// About the time to replicate an entry, which a round overlaps.
  private static final long ROUND_NANOS_MIN = Duration.ofMillis(2).toNanos();

  /// Limits the aggregator to 10,000 clock requests per second.
  private static final long ROUND_NANOS_PER_PEER = 100_000;

  /// The reply timeout, in addition to two round intervals.
  private static final long TIMEOUT_NANOS = Duration.ofMillis(50).toNanos();

  /// Longer than the transport keeps a silent connection.
  private static final long AVOID_NANOS = Duration.ofSeconds(10).toNanos();

  /// A leader that needs at most this many clocks always requests them directly.
  private static final int DIRECT_MAX = 2;

  /// A message between a leader and the aggregator. It may be lost, duplicated or reordered. The
  /// receiver merges the sender's clock first.
  public sealed interface Message {}

  /// @param timestamp the timestamp that the floor must reach before the reply; 0 to report savings
  ///   only
  /// @param savings the clock requests that aggregation saved, or would have saved, since the last
  ///   request
  public record Request(long timestamp, long savings) implements Message {}

  /// @param worthwhile whether the savings of all leaders exceed the cost of rounds
  public record Reply(long floor, boolean worthwhile) implements Message {}

  /// The aggregator's access to its node. Methods are called under a lock, and must neither block
  /// nor call back.
  public interface Host {
    boolean connected(NodeId node);

    void send(NodeId to, Message message);

    void requestClocks(Set<NodeId> nodes, long timestamp);

    void schedule(long delayNanos, Runnable task);
  }

  private final NodeId self;
  private final QuorumFloor quorum;
  private final HlcClock clock;
  private final Host host;
  private final int peersMin;

  // The leader's side. All fields are guarded by this object's lock.
  private final Map<NodeId, Long> avoidedUntilNanos = new HashMap<>();
  private int peers;
  private long counted;
  private long savings;
  private long delegated;
  private long requests;
  private @Nullable NodeId awaited;
  private long nextReportNanos;
  private long activeUntilNanos;

  // The aggregator's side.
  private final Map<NodeId, Long> pending = new TreeMap<>();
  private volatile long earliestPending = Long.MAX_VALUE;
  private long windowSavings;
  private long windowEndNanos;
  private long worthwhileUntilNanos;
  private long roundHlc;
  private long nextRoundNanos;
  private boolean roundScheduled;

  /// @param peersMin with fewer other grantors and holders this node sends no request
  public FloorAggregator(NodeId self, QuorumFloor quorum, HlcClock clock, Host host, int peersMin) {
    this.self = self;
    this.quorum = quorum;
    this.clock = clock;
    this.host = host;
    this.peersMin = peersMin;
    long now = now();
    this.nextReportNanos = now;
    this.activeUntilNanos = now;
    this.windowEndNanos = now;
    this.worthwhileUntilNanos = now;
    this.nextRoundNanos = now;
  }

  /// Takes over raising the floor to `timestamp`, if that saves messages.
  ///
  /// @param lagging the number of nodes whose clocks the caller would request
  /// @return false if the caller must request them itself
  public boolean delegate(long timestamp, int lagging) {
    if (lagging <= DIRECT_MAX || !quorum.grantors().enabled()) {
      return false;
    }
    synchronized (this) {
      boolean due = reached(nextReportNanos);
      if (due) {
        nextReportNanos = now() + REPORT_NANOS;
        countPeers();
      }
      if (peers < peersMin) {
        return false;
      }
      if (timestamp > counted) {
        counted = timestamp;
        savings += lagging - 1;
      }
      boolean active = active();
      if (active) {
        delegated = Math.max(delegated, timestamp);
      }
      if (awaited == null && (active || due || savings >= roundsPerWindow())) {
        request();
      }
      return active;
    }
  }

  /// Returns whether this node currently delegates to an aggregator.
  public synchronized boolean active() {
    return !reached(activeUntilNanos);
  }

  /// Handles a message. The floor may have risen afterwards.
  public synchronized void onMessage(NodeId from, Message message) {
    switch (message) {
      case Request request -> {
        addSavings(request.savings());
        pending.merge(from, request.timestamp(), Math::max);
        earliestPending = Math.min(earliestPending, request.timestamp());
        floorChanged();
        raiseFloor(request.timestamp());
      }
      case Reply reply -> {
        quorum.relayed(reply.floor());
        activateIf(reply.worthwhile());
        if (from.equals(awaited)) {
          awaited = null;
          if (!passed(delegated)) {
            request();
          }
        }
      }
    }
  }

  /// Replies to the requests whose timestamp the floor has reached. Called whenever the floor may
  /// have risen.
  public void floorChanged() {
    long earliest = earliestPending;
    if (earliest == Long.MAX_VALUE || !passed(earliest)) {
      return;
    }
    synchronized (this) {
      Reply reply = new Reply(quorum.floor(clock.peek()), !reached(worthwhileUntilNanos));
      pending.forEach((node, timestamp) -> {
        if (timestamp <= reply.floor()) {
          host.send(node, reply);
        }
      });
      pending.values().removeIf(timestamp -> timestamp <= reply.floor());
      earliestPending = pending.isEmpty() ? Long.MAX_VALUE : Collections.min(pending.values());
    }
  }

  private void request() {
    NodeId aggregator = aggregator();
    if (aggregator.equals(self)) {
      addSavings(savings);
      activateIf(!reached(worthwhileUntilNanos));
      raiseFloor(delegated);
    } else {
      awaited = aggregator;
      long request = ++requests;
      host.send(aggregator, new Request(passed(delegated) ? 0 : delegated, savings));
      host.schedule(TIMEOUT_NANOS + 2 * roundNanos(), () -> timedOut(request));
    }
    savings = 0;
  }

  private NodeId aggregator() {
    avoidedUntilNanos.values().removeIf(this::reached);
    for (NodeId grantor : quorum.grantors().all()) {
      if (grantor.equals(self)
          || (host.connected(grantor) && !avoidedUntilNanos.containsKey(grantor))) {
        return grantor;
      }
    }
    return self;
  }

  private synchronized void timedOut(long request) {
    if (request == requests && awaited != null) {
      avoidedUntilNanos.put(awaited, now() + AVOID_NANOS);
      awaited = null;
      raiseFloor(delegated);
    }
  }

  /// Stays active for two windows, so that a new aggregator can collect its own statistics.
  private void activateIf(boolean worthwhile) {
    if (worthwhile) {
      activeUntilNanos = now() + 2 * WINDOW_NANOS;
    }
  }

  private void addSavings(long clockRequests) {
    if (reached(windowEndNanos)) {
      windowEndNanos = now() + WINDOW_NANOS;
      windowSavings = 0;
      countPeers();
    }
    windowSavings += clockRequests;
    if (windowSavings > peers * roundsPerWindow()) {
      worthwhileUntilNanos = now() + WINDOW_NANOS;
    }
  }

  private void raiseFloor(long timestamp) {
    if (roundScheduled || timestamp <= roundHlc || passed(timestamp)) {
      return;
    }
    if (reached(nextRoundNanos)) {
      round();
    } else {
      roundScheduled = true;
      host.schedule(nextRoundNanos - now(), this::round);
    }
  }

  private synchronized void round() {
    roundScheduled = false;
    nextRoundNanos = now() + roundNanos();
    roundHlc = clock.tick();
    host.requestClocks(quorum.lagging(roundHlc, roundHlc), roundHlc);
  }

  private void countPeers() {
    peers = quorum.lagging(Long.MAX_VALUE, clock.peek()).size();
  }

  private long roundNanos() {
    return Math.max(ROUND_NANOS_MIN, peers * ROUND_NANOS_PER_PEER);
  }

  private long roundsPerWindow() {
    return WINDOW_NANOS / roundNanos();
  }

  private boolean passed(long timestamp) {
    return quorum.passed(timestamp, clock.peek());
  }

  private boolean reached(long nanos) {
    return now() - nanos >= 0;
  }

  private long now() {
    return clock.physical().monotonicNanos();
  }
}
