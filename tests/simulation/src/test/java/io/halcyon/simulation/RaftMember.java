package io.halcyon.simulation;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.simulation.LogEntry.CompletionListener;
import io.halcyon.simulation.LogEntry.Payload;
import io.halcyon.simulation.LogEntry.Proposed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One member of a Raft group: elections, replication and commitment as in Ongaro and Ousterhout,
/// "In Search of an Understandable Consensus Algorithm" (2014), figure 2, without snapshots and
/// membership changes.
///
/// It also models the delays of a real library: leadership is announced late, entries are applied
/// late and one by one, and a deposed leader is unaware of it.
///
/// | role | event | next |
/// |---|---|---|
/// | follower | election timeout | candidate in the next term |
/// | candidate | votes of a majority | leader |
/// | any | a message of a later term | follower in that term |
final class RaftMember {
  /// Far more than a run needs. A run that never stops proposing fails with its seed instead of
  /// running out of memory.
  private static final int ENTRIES_MAX = 5_000;

  /// Callbacks to this replica's state machine.
  interface Listener {
    /// Called for each committed entry, in the same order on every replica.
    void applied(long index, LogEntry entry, boolean effective);

    void leaderReady(long term);

    /// Entries of another leader are about to be appended to the log.
    default void entriesArrived() {}

    void leadershipLost();
  }

  private enum Role {
    FOLLOWER,
    CANDIDATE,
    LEADER
  }

  private final SimulatedCluster cluster;
  private final ShardId shard;
  private final NodeId id;
  private final List<NodeId> voters;

  // On disk.
  private final List<LogEntry> log = new ArrayList<>();
  private long term;
  private @Nullable NodeId votedFor;
  private boolean needsCheckpoint;

  // In memory.
  private Role role = Role.FOLLOWER;
  private int committed;
  private int applied;
  private long lastContactNanos;
  private long announceNanos;
  private boolean applying;
  private final Set<NodeId> votes = new HashSet<>();
  private final Map<NodeId, Integer> matched = new HashMap<>();
  private final Map<Integer, LogEntry.Waiting> proposals = new HashMap<>();
  private @Nullable SimulatedProcess process;
  private @Nullable Listener listener;

  RaftMember(SimulatedCluster cluster, ShardId shard, NodeId id, List<NodeId> voters) {
    this.cluster = cluster;
    this.shard = shard;
    this.id = id;
    this.voters = List.copyOf(voters);
  }

  /// Starts the member in a new process, whose state machine starts empty and replays the log.
  void start(SimulatedProcess newProcess, Listener newListener) {
    process = newProcess;
    listener = newListener;
    lastContactNanos = cluster.scheduler().now();
    announceNanos = 0;
    schedule(electionTimeout(), this::electionTick);
    schedule(cluster.scheduler().between(1, 30), this::heartbeat);
  }

  /// Initializes the log of a member that has never run.
  void seed(LogEntry checkpoint) {
    log.add(checkpoint);
    term = checkpoint.term();
  }

  /// Prevents the member from standing for election while its log is empty.
  void awaitCheckpoint() {
    needsCheckpoint = true;
  }

  void stop() {
    process = null;
    listener = null;
    role = Role.FOLLOWER;
    committed = 0;
    applied = 0;
    applying = false;
    proposals.clear();
  }

  /// Appends an entry if this member believes that it leads. `callback` runs when the entry's index
  /// is applied here.
  ///
  /// @return whether the entry was appended
  boolean propose(Payload payload, @Nullable CompletionListener callback) {
    if (role != Role.LEADER) {
      return false;
    }
    if (log.size() > ENTRIES_MAX) {
      throw new InvariantViolation("the log of " + shard + " grows without end: " + payload);
    }
    LogEntry entry = new LogEntry(term, payload);
    log.add(entry);
    proposals.put(log.size() - 1, new LogEntry.Waiting(entry, callback));
    matched.put(id, log.size());
    replicate();
    return true;
  }

  /// Stands for election, as after a leadership transfer or a spurious timeout.
  void campaign() {
    if (process == null || role == Role.LEADER || (needsCheckpoint && log.isEmpty())) {
      return;
    }
    term++;
    role = Role.CANDIDATE;
    votedFor = id;
    votes.clear();
    votes.add(id);
    long lastTerm = log.isEmpty() ? 0 : log.getLast().term();
    long candidateTerm = term;
    int length = log.size();
    for (NodeId voter : voters) {
      send(voter, other -> other.voteRequested(id, candidateTerm, lastTerm, length));
    }
    lastContactNanos = cluster.scheduler().now();
  }

  boolean leads() {
    return process != null && role == Role.LEADER;
  }

  /// Returns whether this member leads and has applied an entry of its own term.
  boolean isEstablishedLeader() {
    return leads() && applied > 0 && log.get(applied - 1).term() == term;
  }

  long term() {
    return term;
  }

  int applied() {
    return applied;
  }

  ShardId shard() {
    return shard;
  }

  /// Returns the greatest B among applied entries of terms at or below `upTo`. The oracle checks
  /// reads against this value.
  long appliedBound(long upTo) {
    long bound = 0;
    for (int i = 0; i < applied; i++) {
      if (log.get(i).term() <= upTo) {
        bound = Math.max(bound, log.get(i).payload().bound());
      }
    }
    return bound;
  }

  @Override
  public String toString() {
    return shard + " " + role + " in " + term + ", applied " + applied + " of " + log.size();
  }

  private void electionTick() {
    if (cluster.isFaulty(id)) {
      // Ratis has pre-votes, and a leader without a majority steps down. Temporary faults go
      // without
      // both, because spurious elections and deposed leaders test more.
      stepDown();
    } else if (role != Role.LEADER
        && cluster.scheduler().now() - lastContactNanos > electionTimeout()) {
      campaign();
    }
    schedule(cluster.scheduler().between(30, 120), this::electionTick);
  }

  private long electionTimeout() {
    return cluster.scheduler().between(100, 250);
  }

  private void heartbeat() {
    if (role == Role.LEADER) {
      replicate();
    }
    schedule(cluster.scheduler().nanos(30), this::heartbeat);
  }

  private void voteRequested(NodeId candidate, long candidateTerm, long lastTerm, int length) {
    observe(candidateTerm);
    long ownLastTerm = log.isEmpty() ? 0 : log.getLast().term();
    boolean upToDate = lastTerm > ownLastTerm || (lastTerm == ownLastTerm && length >= log.size());
    boolean free = votedFor == null || votedFor.equals(candidate);
    if (candidateTerm == term && free && upToDate && role == Role.FOLLOWER) {
      votedFor = candidate;
      lastContactNanos = cluster.scheduler().now();
      send(candidate, other -> other.voted(id, candidateTerm));
    }
  }

  private void voted(NodeId voter, long votedTerm) {
    if (role != Role.CANDIDATE || votedTerm != term) {
      return;
    }
    votes.add(voter);
    if (votes.size() * 2 > voters.size()) {
      role = Role.LEADER;
      matched.clear();
      matched.put(id, log.size());
      cluster.trace(id, shard, "leads", term);
      long ledTerm = term;
      announce(target -> target.leaderReady(ledTerm));
      replicate();
    }
  }

  private void replicate() {
    for (NodeId voter : voters) {
      if (!voter.equals(id)) {
        int from = matched.getOrDefault(voter, 0);
        List<LogEntry> entries = List.copyOf(log.subList(from, log.size()));
        long leaderTerm = term;
        int leaderCommitted = committed;
        send(voter, other -> other.appendRequested(id, leaderTerm, from, entries, leaderCommitted));
      }
    }
  }

  private void appendRequested(
      NodeId leader, long leaderTerm, int from, List<LogEntry> entries, int leaderCommitted) {
    observe(leaderTerm);
    if (leaderTerm < term) {
      long later = term;
      send(leader, other -> other.observe(later));
      return;
    }
    if (role == Role.CANDIDATE) {
      role = Role.FOLLOWER;
    }
    lastContactNanos = cluster.scheduler().now();
    if (!entries.isEmpty() && listener != null) {
      listener.entriesArrived();
    }
    for (int i = 0; i < entries.size(); i++) {
      int index = from + i;
      if (index < log.size() && log.get(index).term() != entries.get(i).term()) {
        log.subList(index, log.size()).clear();
      }
      if (index == log.size()) {
        log.add(entries.get(i));
      }
    }
    int match = from + entries.size();
    if (!entries.isEmpty()
        || !cluster.hasMutation(ProtocolMutation.HEARTBEAT_WITHOUT_COMMIT_INDEX)) {
      commit(Math.min(leaderCommitted, match));
    }
    send(leader, other -> other.appended(id, leaderTerm, match));
  }

  private void appended(NodeId follower, long leaderTerm, int match) {
    if (role != Role.LEADER || leaderTerm != term) {
      return;
    }
    if (match <= matched.getOrDefault(follower, 0)) {
      return;
    }
    matched.put(follower, match);
    int[] matches = voters.stream().mapToInt(v -> matched.getOrDefault(v, 0)).sorted().toArray();
    int majority = matches[(voters.size() - 1) / 2];
    if (majority > committed && log.get(majority - 1).term() == term) {
      commit(majority);
      replicate();
    }
  }

  private void observe(long seen) {
    if (seen <= term) {
      return;
    }
    term = seen;
    votedFor = null;
    stepDown();
  }

  private void stepDown() {
    if (role == Role.LEADER) {
      cluster.trace(id, shard, "steps down in", term);
      announce(Listener::leadershipLost);
    }
    role = Role.FOLLOWER;
  }

  private void commit(int upTo) {
    if (upTo > committed) {
      committed = upTo;
      scheduleApply();
    }
  }

  private void scheduleApply() {
    if (!applying && applied < committed) {
      applying = true;
      schedule(cluster.applyPause(), this::applyNext);
    }
  }

  private void applyNext() {
    applying = false;
    Listener current = listener;
    if (current == null || applied >= committed) {
      return;
    }
    int index = applied;
    LogEntry entry = log.get(index);
    applied++;
    boolean effective =
        entry.payload().evaluatedTerm() == entry.term()
            || cluster.hasMutation(ProtocolMutation.EFFECT_OF_OTHER_TERM);
    current.applied(index, entry, effective);
    LogEntry.Waiting waiting = proposals.remove(index);
    if (waiting != null && waiting.callback() != null) {
      boolean own = waiting.entry().equals(entry);
      waiting.callback().done(new Proposed(own && effective, entry.term()));
    }
    scheduleApply();
  }

  /// Notifies the listener after a delay, but in order.
  private void announce(Consumer<Listener> event) {
    long now = cluster.scheduler().now();
    announceNanos = Math.max(announceNanos + 1, now + cluster.noticePause());
    schedule(
        announceNanos - now,
        () -> {
          Listener current = listener;
          if (current != null) {
            event.accept(current);
          }
        });
  }

  private void schedule(long delayNanos, Runnable action) {
    SimulatedProcess running = process;
    if (running != null) {
      cluster.scheduler().after(delayNanos, running, action);
    }
  }

  private void send(NodeId to, Consumer<RaftMember> message) {
    if (to.equals(id)) {
      return;
    }
    Machine machine = cluster.machine(to);
    cluster
        .network()
        .send(
            id,
            machine,
            _ -> {
              RaftMember member = machine.rafts().get(shard);
              if (member != null && member.process != null) {
                message.accept(member);
              }
            });
  }
}
