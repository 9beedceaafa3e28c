package io.halcyon.simulation;

import io.halcyon.core.id.NodeId;
import io.halcyon.txn.lock.LockHandover;
import io.halcyon.txn.lock.LockPages;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Drives the production {@link LockHandover} for one replica. The leader occasionally saves its
/// locks and makes a replica stand for election. That election may fail, or another replica may win
/// it.
final class TxnHandover {
  /// One lock per page, so that leaders can crash between pages.
  private static final int PAGE_BYTES = 2;

  private final SimulatedCluster cluster;
  private final TxnSimulationContext context;
  private final NodeProcess node;
  private final RaftMember raft;
  private final TxnReplica replica;
  private final Map<Integer, byte[]> pages = new HashMap<>();
  private LockTable locks = new LockTable(1);
  private TxnLockChain.@Nullable Service service;
  private @Nullable LockHandover running;
  private long term;
  private long suspendedUntil;
  private boolean loaded;
  private TxnRing.@Nullable Version splitting;

  TxnHandover(
      SimulatedCluster cluster,
      TxnSimulationContext context,
      NodeProcess node,
      RaftMember raft,
      TxnReplica replica) {
    this.cluster = cluster;
    this.context = context;
    this.node = node;
    this.raft = raft;
    this.replica = replica;
    if (context.handingOver()) {
      node.every(5, this::tick);
    }
  }

  void applied(LockHandover.Write write) {
    switch (write) {
      case LockHandover.Save save -> pages.put(save.page(), save.locks().bytes());
      case LockHandover.Remove remove -> pages.keySet().removeIf(page -> page < remove.pages());
    }
  }

  Map<Integer, Value> pages() {
    Map<Integer, Value> stored = new TreeMap<>();
    pages.forEach((page, bytes) -> stored.put(page, new Value(bytes, 0)));
    return stored;
  }

  /// Saves the locks, proposes the split entry, and serves again.
  void split(TxnRing.Version ring) {
    if (running == null && replica.leads()) {
      splitting = ring;
      suspendedUntil = Long.MAX_VALUE;
      replica.stopServing();
      start(locks);
      proceed();
    }
  }

  private void proposeSplit(TxnRing.Version ring) {
    Objects.requireNonNull(service).saved();
    splitting = null;
    suspendedUntil = 0;
    replica.propose(new LogEntry.Effect.Split(ring), _ -> {});
  }

  void termEnds() {
    splitting = null;
    running = null;
    service = null;
    suspendedUntil = 0;
  }

  /// Starts restoring the locks in an open term that has no participant yet.
  void restore(long open) {
    term = open;
    if (running == null) {
      start(service == null ? LockTable.seeded(context.nextGrantSeed()) : locks);
      node.later(this::proceed);
    }
  }

  /// Records that the participant has stopped serving.
  void stopped() {
    if (service != null) {
      service.ended();
    }
  }

  /// Returns the locks of the keys that the shard is about to give up; null if there are none.
  @Nullable Value departing(Set<Key> kept) {
    var leaving =
        locks.save(key -> replica.state().owned().contains(key) && !kept.contains(key), millis());
    return leaving.hasNext() ? new Value(LockPages.encode(leaving, Integer.MAX_VALUE), 0) : null;
  }

  private void start(LockTable table) {
    loaded = false;
    running =
        new LockHandover(
            table,
            page ->
                loaded && context.hasMutation(TxnMutation.HANDOVER_LEAVES_PAGES)
                    ? null
                    : pages.get(page),
            context::nextGrantSeed,
            PAGE_BYTES);
  }

  private void tick() {
    if (running == null
        && replica.leads()
        && !replica.ownership().busy()
        && context.plansLeaderChange()) {
      suspendedUntil = Long.MAX_VALUE;
      if (context.hasMutation(TxnMutation.HANDOVER_WHILE_SERVING)) {
        start(TxnLockChain.copy(locks));
      } else {
        replica.stopServing();
        start(locks);
      }
      if (context.hasMutation(TxnMutation.HANDOVER_AFTER_TRANSFER)) {
        transfer();
      }
    }
    proceed();
  }

  private void proceed() {
    LockHandover handover = running;
    if (handover == null || replica.proposals() > 0 || replica.ownership().busy()) {
      return;
    }
    if (splitting != null
        && !pages.isEmpty()
        && context.hasMutation(TxnMutation.SPLIT_BEFORE_LOCKS_SAVED)) {
      proposeSplit(splitting);
      return;
    }
    Predicate<Key> owned =
        key ->
            replica.state().owned().contains(key)
                || context.hasMutation(TxnMutation.HANDOVER_OF_KEYS_GIVEN_UP);
    switch (handover.next(context.nowNanos() < suspendedUntil, owned, millis())) {
      case LockHandover.Write write -> write(handover, write);
      case LockHandover.Continue _ -> node.later(this::proceed);
      case LockHandover.Suspended _ -> {
        if (splitting != null) {
          proposeSplit(splitting);
        } else if (suspendedUntil == Long.MAX_VALUE) {
          transfer();
        }
      }
      case LockHandover.Serve serve -> {
        if (replica.appliedTerm() <= term
            || context.hasMutation(TxnMutation.HANDOVER_RESUMED_WHEN_DEPOSED)) {
          serve(serve.locks());
        }
      }
    }
  }

  private void write(LockHandover handover, LockHandover.Write write) {
    loaded |= write instanceof LockHandover.Remove;
    if (loaded && context.hasMutation(TxnMutation.HANDOVER_LEAVES_PAGES)) {
      handover.applied();
      return;
    }
    replica.propose(
        new LogEntry.Effect.Locks(write),
        applied -> {
          if (applied) {
            handover.applied();
            node.later(this::proceed);
          }
        });
  }

  private void transfer() {
    Objects.requireNonNull(service).saved();
    suspendedUntil = context.nowNanos() + cluster.scheduler().between(1, 60);
    List<NodeId> voters = cluster.voters(raft.shard());
    NodeId target = voters.get(cluster.scheduler().random().nextInt(voters.size()));
    RaftMember candidate = cluster.machine(target).rafts().get(raft.shard());
    if (candidate != null) {
      node.later(candidate::campaign);
    }
  }

  private void serve(LockTable table) {
    running = null;
    locks = table;
    var next = new TxnLockChain.Service(replica.ownership().epoch(), term, table);
    service = next;
    context.lockChain().begins(next, replica.state().owned(), loaded);
    replica.serve(table);
  }

  private long millis() {
    return node.machine().clock().monotonicNanos() / Scheduler.MILLI;
  }
}
