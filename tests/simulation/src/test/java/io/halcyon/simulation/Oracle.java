package io.halcyon.simulation;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.simulation.LogEntry.Effect;
import io.halcyon.simulation.LogEntry.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Observes the whole cluster and checks the invariants. The global invariants are checked after
/// every event.
final class Oracle {
  /// The oracle's copy of a shard's log, in log order.
  private static final class ShardLog {
    private final List<LogEntry> applied = new ArrayList<>();
    private final Map<Long, Long> lowWater = new HashMap<>();
    private long bound;
  }

  private final SimulatedCluster cluster;
  private final Map<ShardId, ShardLog> logs = new HashMap<>();
  private final Map<String, Long> readServed = new HashMap<>();
  private final long[] clocks = new long[SimulatedCluster.MACHINES];
  private final History history = new History();
  // Per node, the greatest incarnation that has been declared down or superseded.
  private final Map<NodeId, Long> gone = new HashMap<>();
  private long membershipIndex = -1;
  private long shownMax;

  Oracle(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  History history() {
    return history;
  }

  /// Returns the greatest timestamp that any response has shown.
  long shownMax() {
    return shownMax;
  }

  /// Called when a replica applies an entry. Checks the log invariants when the first replica
  /// applies it.
  void applied(ShardId shard, long index, LogEntry entry, boolean effective) {
    ShardLog log = logs.computeIfAbsent(shard, _ -> new ShardLog());
    if (index < log.applied.size()) {
      check(log.applied.get((int) index).equals(entry), "two entries at index", shard, index);
      return;
    }
    log.applied.add(entry);
    if (!effective) {
      return;
    }
    // C1: the greatest B up to and including the first entry of the term.
    log.bound = Math.max(log.bound, entry.payload().bound());
    long lowWater = log.lowWater.computeIfAbsent(entry.term(), _ -> log.bound);
    if (entry.payload().effect() instanceof Effect.Write write) {
      Outcome outcome = write.outcome();
      if (cluster.tracing()) {
        cluster.trace(new NodeId(1), "commits " + write + " in term " + entry.term());
      }
      check(outcome.position() > lowWater, "write at or below the low-water mark", shard, write);
      check(entry.payload().bound() >= outcome.position(), "write above its B", shard, write);
      check(
          !outcome.success() || outcome.position() > readServed.getOrDefault(write.key(), 0L),
          "version under a read already served",
          shard,
          write);
      history.effect(write);
    }
  }

  /// Records the member set after a replica of the system shard has applied an entry.
  void membership(Collection<SystemReplica.Member> members, long index) {
    if (index <= membershipIndex) {
      return;
    }
    membershipIndex = index;
    for (SystemReplica.Member member : members) {
      long number = member.incarnation().number();
      long lost = member.status() == SystemReplica.Status.DOWN ? number : number - 1;
      gone.merge(member.incarnation().node(), lost, Math::max);
    }
  }

  /// Returns whether an incarnation has been declared down or superseded.
  boolean gone(Incarnation member) {
    return member.number() <= gone.getOrDefault(member.node(), 0L);
  }

  /// Checks a leader's claim that its log bound covers a read.
  void covered(NodeProcess node, RaftMember raft, long term, long readAt) {
    check(raft.appliedBound(term) >= readAt, "read above its own term's B", node.id(), readAt);
  }

  /// Checks a response that is about to be sent and depends on a version at `timestamp`.
  void shown(NodeProcess by, long timestamp) {
    shownMax = Math.max(shownMax, timestamp);
    for (Machine machine : cluster.machines()) {
      NodeProcess node = machine.running();
      if (node != null && node.serving()) {
        check(
            node.hlc().peek() >= timestamp,
            "shown above the clock of " + node.id(),
            by.id(),
            timestamp);
      }
    }
  }

  /// Records the content of a response.
  void answered(ClientRequest request, Outcome outcome) {
    boolean read = request.kind() == ClientRequest.Kind.GET || !outcome.success();
    if (read) {
      readServed.merge(request.key(), outcome.position(), Math::max);
    }
    if (cluster.tracing()) {
      cluster.trace(new NodeId(1), "answers " + request.kind() + request.key() + " " + outcome);
    }
  }

  /// Checks the invariants that must hold at all times.
  void afterEvent() {
    for (Machine machine : cluster.machines()) {
      NodeProcess node = machine.running();
      if (node == null) {
        continue;
      }
      int index = SimulatedCluster.indexOf(machine.id());
      long clock = node.hlc().peek();
      check(clock >= clocks[index], "clock went back", machine.id(), clock);
      clocks[index] = clock;
      if (node.serving()) {
        check(clock >= shownMax, "serves below what was shown", machine.id(), clock);
        cluster.floorOracle().serving(node);
      }
      if (node.member()) {
        Incarnation self = node.membership().self();
        check(self != null && !gone(self), "serves although declared down", self, clock);
      }
    }
  }

  /// Boxes the number only if the check fails, since most checks run after every event.
  private void check(boolean holds, String broken, @Nullable Object where, long what) {
    if (!holds) {
      check(false, broken, where, Long.toString(what));
    }
  }

  private void check(boolean holds, String broken, @Nullable Object where, Object what) {
    if (!holds) {
      throw new InvariantViolation(broken + ": " + where + " " + what);
    }
  }
}
