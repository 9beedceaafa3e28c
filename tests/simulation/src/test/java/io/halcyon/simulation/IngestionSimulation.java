package io.halcyon.simulation;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.raftstorage.engine.ingest.FileRetention;
import io.halcyon.raftstorage.entry.SstFile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/// A model of one shard that ingests files, using the real {@link FileRetention}.
///
/// Each step is one random action of one replica: a Raft election, append, purge or snapshot, a
/// step of a load, a crash, a member replacement, or an ownership change. A lost or delayed message
/// is modelled as an action that is not chosen. A violation throws an `AssertionError`.
final class IngestionSimulation {
  /// A mutation that disables one rule.
  enum Mutant {
    NONE,
    FOLLOWER_APPENDS_WITHOUT_FILE,
    LEADER_APPENDS_WITHOUT_FILE,
    FILE_NOT_SYNCED,
    RESTART_FORGETS_CLAIMS,
    FILE_DELETED_ONCE_APPLIED,
    LINKED_OVER_MEMTABLE,
    STAGED_TIMESTAMP_CLOSED,
    HELD_ACROSS_OWNERSHIP,
    FILE_NOT_RESENT
  }

  private static final int STEPS = 2_000;
  private static final int KEYS = 4;

  private sealed interface Effect {}

  private record Load(SstFile file, int key, long timestamp, int epoch) implements Effect {}

  /// Moves the key's version to history.
  private record Delete(int key) implements Effect {}

  private record Close(long timestamp) implements Effect {}

  /// A split or a token move.
  private record ChangeOwnership() implements Effect {}

  private record Entry(int term, Effect effect) {}

  private static final class Store {
    final Map<Integer, Long> newest = new HashMap<>();
    final List<Long> history = new ArrayList<>();
    int applied;

    Store copy() {
      Store copy = new Store();
      copy.newest.putAll(newest);
      copy.history.addAll(history);
      copy.applied = applied;
      return copy;
    }

    void apply(Effect effect) {
      if (effect instanceof Load load) {
        newest.put(load.key, load.timestamp);
      } else if (effect instanceof Delete(int key) && newest.containsKey(key)) {
        history.add(newest.remove(key));
      }
      applied++;
    }
  }

  private static final class Replica {
    // On disk. The first `purged` entries are kept only to compare logs.
    final List<Entry> log = new ArrayList<>();
    final Set<SstFile> files = new LinkedHashSet<>();
    int purged;
    int term;
    Store durable = new Store();

    // In memory.
    final Set<SstFile> unsynced = new HashSet<>();
    final Set<Integer> memtable = new HashSet<>();
    final List<Load> held = new ArrayList<>();
    FileRetention retention = new FileRetention();
    Store store = new Store();
    boolean leads;

    long recency() {
      return log.isEmpty() ? 0 : ((long) log.getLast().term << 32) + log.size();
    }
  }

  private final RandomGenerator random;
  private final Mutant mutant;
  private final List<Replica> replicas =
      new ArrayList<>(List.of(new Replica(), new Replica(), new Replica(), new Replica()));

  /// The last replica is a learner.
  private final List<Replica> voters = replicas.subList(0, 3);

  private final List<Entry> committed = new ArrayList<>();
  private final Store expected = new Store();
  private long clock;
  private long closed;
  private int loads;

  IngestionSimulation(long seed, Mutant mutant) {
    this.random = Randomness.seeded(seed);
    this.mutant = mutant;
  }

  /// Runs the simulation and returns the number of committed loads.
  int run() {
    for (int step = 0; step < STEPS; step++) {
      Replica replica = any(replicas);
      act(replica);
      for (Replica leader : List.copyOf(replicas)) {
        if (leader.leads) {
          lead(leader, replica);
        }
      }
    }
    converge();
    return loads;
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private void act(Replica replica) {
    switch (random.nextInt(60)) {
      case 0 -> crash(replica);
      case 1, 2 -> elect(replica, any(voters));
      case 3 -> flush(replica);
      case 4 -> replica.purged = replica.durable.applied;
      case 5, 6 -> expire(replica);
      default -> apply(replica);
    }
  }

  private void lead(Replica leader, Replica other) {
    switch (random.nextInt(40)) {
      case 0, 1, 2 -> stage(leader, random.nextInt(KEYS));
      case 3, 4, 5 ->
          leader.held.stream()
              .filter(load -> other.term == leader.term && leader.files.contains(load.file))
              .forEach(load -> store(other, load.file));
      case 6, 7, 8 -> propose(leader);
      case 9, 10 -> delete(leader);
      case 11 -> close(leader);
      case 12 -> changeOwnership(leader);
      case 13 -> replaceMember(leader, other);
      default -> replicate(leader, other);
    }
    commit(leader);
  }

  private void elect(Replica candidate, Replica voter) {
    if (candidate != voter
        && voters.contains(candidate)
        && candidate.recency() >= voter.recency()) {
      int term = replicas.stream().mapToInt(each -> each.term).max().orElseThrow() + 1;
      follow(voter, term);
      follow(candidate, term);
      candidate.leads = true;
      close(candidate);
    }
  }

  private static void follow(Replica replica, int term) {
    replica.term = term;
    replica.leads = false;
    replica.held.clear();
  }

  private void stage(Replica leader, int key) {
    if (!isLocked(leader, key) && !exists(leader, key)) {
      clock++;
      Load load = new Load(new SstFile(clock, 1, 0), key, clock, epoch(leader.log));
      store(leader, load.file);
      leader.held.add(load);
    }
  }

  private static boolean isLocked(Replica leader, int key) {
    return leader.held.stream().anyMatch(load -> load.key == key);
  }

  private static boolean exists(Replica leader, int key) {
    Store state = new Store();
    leader.log.forEach(entry -> state.apply(entry.effect));
    return state.newest.containsKey(key);
  }

  private static int epoch(List<Entry> log) {
    return (int) log.stream().filter(entry -> entry.effect instanceof ChangeOwnership).count();
  }

  private void store(Replica replica, SstFile file) {
    if (replica.files.add(file)) {
      replica.retention.staged(file);
      if (mutant == Mutant.FILE_NOT_SYNCED) {
        replica.unsynced.add(file);
      }
    }
  }

  /// Proposes a load without waiting for a quorum to stage the file. Safety must not depend on
  /// acknowledgements, which may be stale.
  private void propose(Replica leader) {
    if (!leader.held.isEmpty()) {
      Load load = leader.held.remove(random.nextInt(leader.held.size()));
      if (leader.retention.pin(load.file) || mutant == Mutant.LEADER_APPENDS_WITHOUT_FILE) {
        leader.log.add(new Entry(leader.term, load));
        leader.retention.claimAnywhere(load.file);
      }
    }
  }

  private void delete(Replica leader) {
    int key = random.nextInt(KEYS);
    if (!isLocked(leader, key) && exists(leader, key)) {
      leader.log.add(new Entry(leader.term, new Delete(key)));
    }
  }

  private void close(Replica leader) {
    boolean holds = !leader.held.isEmpty() && mutant != Mutant.STAGED_TIMESTAMP_CLOSED;
    leader.log.add(
        new Entry(leader.term, new Close(holds ? leader.held.getFirst().timestamp - 1 : clock)));
  }

  private void changeOwnership(Replica leader) {
    leader.log.add(new Entry(leader.term, new ChangeOwnership()));
    if (mutant != Mutant.HELD_ACROSS_OWNERSHIP) {
      leader.held.clear();
    }
  }

  /// Replaces a follower with a learner that has caught up, and adds an empty learner.
  private void replaceMember(Replica leader, Replica leaving) {
    Replica learner = replicas.getLast();
    if (leaving != leader
        && voters.contains(leaving)
        && learner.log.equals(leader.log)
        && replicas.stream().allMatch(each -> each.term == leader.term)) {
      replicas.set(replicas.indexOf(leaving), learner);
      replicas.set(voters.size(), new Replica());
    }
  }

  private void replicate(Replica leader, Replica follower) {
    if (follower == leader) {
      return;
    }
    if (follower.term > leader.term) {
      follow(leader, follower.term);
      return;
    }
    follow(follower, leader.term);
    int next = common(leader.log, follower.log);
    if (next < leader.purged) {
      installSnapshot(leader, follower);
      return;
    }
    for (int end = Math.min(leader.log.size(), next + 3); next < end; next++) {
      Entry entry = leader.log.get(next);
      if (entry.effect instanceof Load load
          && !follower.retention.claim(load.file, next)
          && mutant != Mutant.FOLLOWER_APPENDS_WITHOUT_FILE) {
        check(leader.files.contains(load.file), "a file is missing at the leader");
        if (mutant != Mutant.FILE_NOT_RESENT) {
          store(follower, load.file);
        }
        return;
      }
      follower.log.subList(next, follower.log.size()).clear();
      follower.log.add(entry);
    }
  }

  private static void installSnapshot(Replica leader, Replica follower) {
    follower.store = leader.durable.copy();
    flush(follower);
    follower.purged = follower.store.applied;
    follower.log.clear();
    follower.log.addAll(leader.log.subList(0, follower.purged));
  }

  /// Returns the length of the common prefix. Logs with the same term at an index agree up to that
  /// index.
  private static int common(List<Entry> one, List<Entry> other) {
    int count = Math.min(one.size(), other.size());
    while (count > 0 && one.get(count - 1).term != other.get(count - 1).term) {
      count--;
    }
    return count;
  }

  private void commit(Replica leader) {
    int count =
        voters.stream()
            .filter(voter -> voter != leader && voter.term == leader.term)
            .mapToInt(voter -> common(leader.log, voter.log))
            .max()
            .orElse(0);
    while (leader.leads
        && count > committed.size()
        && leader.log.get(count - 1).term == leader.term) {
      Entry entry = leader.log.get(committed.size());
      if (entry.effect instanceof Load load) {
        check(load.timestamp > closed, "a load is below a closed timestamp");
        check(load.epoch == epoch(committed), "a load has keys that the shard gave up");
        loads++;
      } else if (entry.effect instanceof Close(long timestamp)) {
        closed = Math.max(closed, timestamp);
      }
      committed.add(entry);
      expected.apply(entry.effect);
    }
  }

  private void apply(Replica replica) {
    if (replica.store.applied >= common(replica.log, committed)) {
      return;
    }
    Effect effect = replica.log.get(replica.store.applied).effect;
    if (effect instanceof Load load) {
      check(replica.files.contains(load.file), "a file is missing when it is applied");
      boolean mayLink =
          !replica.memtable.contains(load.key) || mutant == Mutant.LINKED_OVER_MEMTABLE;
      if (mayLink && random.nextInt(4) > 0) {
        replica.durable.newest.put(load.key, load.timestamp);
      } else {
        replica.memtable.add(load.key);
      }
    } else if (effect instanceof Delete(int key)) {
      replica.memtable.add(key);
    }
    replica.store.apply(effect);
    if (replica.store.applied == expected.applied) {
      check(
          replica.store.newest.equals(expected.newest)
              && replica.store.history.equals(expected.history),
          "a replica has diverged");
    }
  }

  private static void flush(Replica replica) {
    replica.durable = replica.store.copy();
    replica.memtable.clear();
  }

  /// Sweeps files until the grace period has passed.
  private void expire(Replica replica) {
    int first =
        mutant == Mutant.FILE_DELETED_ONCE_APPLIED ? replica.durable.applied : replica.purged;
    for (int i = 0; i <= FileRetention.GRACE_SWEEPS; i++) {
      replica.retention.sweep(first, () -> replica.log.size() - 1).forEach(replica.files::remove);
    }
  }

  private void crash(Replica replica) {
    follow(replica, replica.term);
    replica.files.removeAll(replica.unsynced);
    replica.store = replica.durable.copy();
    replica.memtable.clear();
    replica.retention = new FileRetention();
    for (SstFile file : replica.files) {
      replica.retention.staged(file);
      if (mutant != Mutant.RESTART_FORGETS_CLAIMS) {
        replica.retention.claimAnywhere(file);
      }
    }
  }

  /// Checks that two voters alone commit a new load, and that all replicas then apply all entries
  /// and delete all files.
  private void converge() {
    List<Replica> quorum = new ArrayList<>(voters);
    quorum.remove(any(voters));
    quorum.sort(Comparator.comparingLong(Replica::recency));
    Replica leader = quorum.getLast();
    elect(leader, quorum.getFirst());
    catchUp(leader, quorum);

    int before = loads;
    stage(leader, KEYS);
    propose(leader);
    catchUp(leader, quorum);
    check(loads == before + 1, "liveness: a load of an unused key has not committed");

    // A file's claim ends when the log is purged beyond the longest log that may have named it.
    int longest = replicas.stream().mapToInt(replica -> replica.log.size()).max().orElseThrow();
    while (leader.log.size() <= longest) {
      close(leader);
    }
    catchUp(leader, replicas);
    for (Replica replica : replicas) {
      replica.purged = replica.store.applied;
      expire(replica);
      check(replica.files.isEmpty(), "liveness: a file is never deleted");
    }
  }

  /// Requires that the replicas apply the leader's log in three rounds for each entry: one to send
  /// a file, one to append and one to apply.
  private void catchUp(Replica leader, List<Replica> healthy) {
    for (int round = 0;
        healthy.stream().anyMatch(replica -> replica.store.applied < leader.log.size());
        round++) {
      check(round < 3 * leader.log.size(), "liveness: a replica is stuck");
      for (Replica replica : healthy) {
        replicate(leader, replica);
        apply(replica);
      }
      commit(leader);
    }
  }

  private static void check(boolean holds, String violation) {
    if (!holds) {
      throw new AssertionError(violation);
    }
  }
}
