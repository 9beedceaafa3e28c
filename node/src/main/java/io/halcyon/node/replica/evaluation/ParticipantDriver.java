package io.halcyon.node.replica.evaluation;

import io.halcyon.core.failure.Failure;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.state.ShardExecutor;
import io.halcyon.node.replica.txn.ParticipantCall;
import io.halcyon.node.replica.txn.ParticipantCallQueue;
import io.halcyon.node.replica.txn.ParticipantHost;
import io.halcyon.node.replica.txn.ParticipantResponder;
import io.halcyon.node.replica.write.EntryProposer;
import io.halcyon.node.replica.write.GroupCommitPacer;
import io.halcyon.node.replica.write.WritePreconditions;
import io.halcyon.node.replica.write.WriteQueue;
import io.halcyon.raftstorage.engine.rocks.ReadScope;
import io.halcyon.raftstorage.log.ReplicatedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// Moves a shard's queued requests into its participant, and the participant's proposals into log
/// entries. An instance serves one term and one ownership.
///
/// Single writes stay in their queue until an entry is due. They are then evaluated in one step, so
/// that writes of one key share the entry, and until then they count against the queue's limits and
/// delay no read.
///
/// Owned by the shard's executor.
public final class ParticipantDriver {
  private static final int YIELDED_STEPS_MAX = 8;

  private final ReplicaRole role;
  private final ReplicaConfig config;
  private final ShardExecutor executor;
  private final WriteQueue writeQueue;
  private final ParticipantCallQueue callQueue;
  private final WritePreconditions preconditions;
  private final GroupCommitPacer pacer;
  private final EntryProposer entries;
  private final TickTimer ticks;
  private final LeaderState leader;
  private final ParticipantHost host;
  // Filled by the threads that complete this participant's entries.
  private final Queue<InFlightEntry> completedEntries = new ConcurrentLinkedQueue<>();
  private int yieldedSteps;

  public ParticipantDriver(
      ReplicaRole role,
      ReplicaConfig config,
      ShardExecutor executor,
      WriteQueue writeQueue,
      ParticipantCallQueue callQueue,
      WritePreconditions preconditions,
      GroupCommitPacer pacer,
      EntryProposer entries,
      TickTimer ticks,
      LeaderState leader,
      ParticipantHost host) {
    this.role = role;
    this.config = config;
    this.executor = executor;
    this.writeQueue = writeQueue;
    this.callQueue = callQueue;
    this.preconditions = preconditions;
    this.pacer = pacer;
    this.entries = entries;
    this.ticks = ticks;
    this.leader = leader;
    this.host = host;
  }

  ParticipantHost host() {
    return host;
  }

  /// Lets the participant evaluate until the time slice ends. Returns whether there may be more
  /// work.
  boolean evaluate() {
    deliverCompletedEntries();
    if (ticks.takeDue()) {
      host.tick();
    }
    boolean readsLeft;
    do {
      readsLeft = host.completeRead();
    } while (readsLeft && !executor.isSliceOver());
    ReadScope.sharingIterator(this::deliverCalls);
    deliverLoads();
    deliverLargeCall();
    host.advanceClosedTimestamp();
    boolean writesLeft = proposeEntries();
    ticks.schedule(host.nextTickMillis() * 1_000_000);
    return readsLeft || writesLeft || !callQueue.isEmpty() || !completedEntries.isEmpty();
  }

  private void deliverCompletedEntries() {
    InFlightEntry entry;
    while ((entry = completedEntries.poll()) != null) {
      host.onEntryCompleted(entry, entry.outcome instanceof ReplicatedLog.Outcome.Applied);
    }
  }

  /// Passes queued calls to the participant until the time slice ends.
  private void deliverCalls() {
    do {
      ParticipantCall call = callQueue.poll();
      if (call == null) {
        return;
      }
      deliver(call);
    } while (!executor.isSliceOver());
  }

  /// Passes one large call to the participant, on the pool. Short calls go first, but only for a
  /// few steps in a row.
  private void deliverLargeCall() {
    if (!callQueue.hasLarge()
        || (callQueue.hasShort() && ++yieldedSteps <= YIELDED_STEPS_MAX)
        || !executor.ensureOnPool()) {
      return;
    }
    yieldedSteps = 0;
    callQueue.pollLarge((call, releaseSlot) -> {
      if (host.accepts(call)) {
        host.submitLarge(call, releaseSlot);
      } else {
        ParticipantResponder.fail(call, role.notLeader());
      }
    });
  }

  private void deliver(ParticipantCall call) {
    if (host.accepts(call)) {
      host.submit(List.of(call));
    } else {
      ParticipantResponder.fail(call, role.notLeader());
    }
  }

  /// Passes loads to the participant early, so that their files are staged while an entry is in
  /// flight.
  private void deliverLoads() {
    while (!executor.isSliceOver() && isLoad(writeQueue.peek())) {
      deliverWrites(1);
    }
  }

  private static boolean isLoad(@Nullable PendingWrite write) {
    return write != null && write.command() instanceof Command.Load;
  }

  /// Passes queued writes to the participant in one step, at most as many as fill an entry.
  private void deliverWrites(int countMax) {
    List<ParticipantCall.Write> calls = new ArrayList<>();
    long bytes = 0;
    for (int taken = 0; taken < countMax; taken++) {
      PendingWrite write = writeQueue.peek();
      if (write == null || (taken > 0 && bytes + write.bytes() > config.entryBytesMax())) {
        break;
      }
      writeQueue.remove();
      bytes += write.bytes();
      Failure refused = preconditions.check(write, leader.term);
      if (refused != null) {
        write.fail(refused);
      } else if (write.command() instanceof Command.Keyless) {
        host.submitKeyless(write);
      } else {
        calls.add(new ParticipantCall.Write(write, 0));
      }
    }
    host.submit(calls);
  }

  /// Proposes the entries that are due. Returns whether the time slice ended first.
  private boolean proposeEntries() {
    if (leader.inFlightCount() == 0) {
      pacer.onNoEntryInFlight(waitingCount());
    }
    while ((host.hasProposals() || !writeQueue.isEmpty()) && mayPropose()) {
      if (leader.inFlightCount() == 0
          && !host.hasLargeProposal()
          && pacer.delaysEntry(waitingCount())) {
        return false;
      }
      deliverWrites(config.entryOpsMax());
      if (host.hasProposals()) {
        InFlightEntry entry = entries.newEntry();
        entry.completionQueue = completedEntries;
        leader.begin(entry);
        host.fillEntry(entries.beginEffects(leader), entry);
        entries.propose(leader, entry, _ -> host.advanceClosedTimestamp());
      }
      if (executor.isSliceOver()) {
        return true;
      }
    }
    return false;
  }

  /// Returns the number of callers that wait for the next entry.
  private int waitingCount() {
    return host.readyCount() + writeQueue.size();
  }

  /// Returns whether another entry may be proposed. One extra entry is allowed if the newest has no
  /// waiting caller, so that callers do not queue behind cleanup.
  private boolean mayPropose() {
    int inFlight = leader.inFlightCount();
    InFlightEntry newest = leader.newest();
    boolean unawaited = newest != null && newest.awaitedCount == 0 && newest.writes.isEmpty();
    return pacer.allowsEntry(unawaited && waitingCount() > 0 ? inFlight - 1 : inFlight);
  }

  /// Lets the participant respond to its applied writes before it is stopped or the ownership
  /// changes, so that no write becomes ambiguous. Returns false while the outcome of an entry is
  /// pending.
  boolean drain() {
    if (!host.isCurrent(leader)) {
      return true;
    }
    deliverCompletedEntries();
    return !host.awaitsLog();
  }

  /// Returns whether the participant belongs to the leader's term.
  boolean belongsTo(@Nullable LeaderState current) {
    return current == leader;
  }

  /// Stops the participant and fails its pending calls.
  void stop(Failure failure) {
    ticks.reset();
    host.stop(failure);
  }
}
