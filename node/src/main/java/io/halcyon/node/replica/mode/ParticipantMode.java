package io.halcyon.node.replica.mode;

import io.halcyon.core.failure.Failure;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.Lease;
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
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.participant.IntentHolder;
import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// The leader's mode while transactions use the shard: all reads and writes go through the
/// participant, which respects locks and intents. An instance serves one term and one ownership.
///
/// Owned by the shard's executor, except for the methods that {@link LeaderMode} declares.
public final class ParticipantMode implements LeaderMode {
  private static final int YIELDED_STEPS_MAX = 8;

  private final ReplicaRole role;
  private final Lease lease;
  private final ShardExecutor executor;
  private final WriteQueue writeQueue;
  private final ParticipantCallQueue callQueue;
  private final WritePreconditions preconditions;
  private final GroupCommitPacer pacer;
  private final EntryProposer entries;
  private final TickTimer ticks;
  private final LeaderState leader;
  private final ParticipantHost host;
  // Filled by the threads that complete this mode's entries.
  private final Queue<InFlightEntry> completedEntries = new ConcurrentLinkedQueue<>();
  private int yieldedSteps;

  public ParticipantMode(
      ReplicaRole role,
      Lease lease,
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
    this.lease = lease;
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

  void start() {
    host.start();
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
    deliverWrites();
    deliverLargeCall();
    host.advanceClosedTimestamp();
    proposeEntries();
    ticks.schedule(host.nextTickMillis() * 1_000_000);
    return readsLeft
        || !writeQueue.isEmpty()
        || !callQueue.isEmpty()
        || !completedEntries.isEmpty();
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

  /// Passes one chunk of a large commit to the participant, on the pool. Short calls go first, but
  /// only for a few steps in a row.
  private void deliverLargeCall() {
    if (!callQueue.hasLarge()
        || (callQueue.hasShort() && ++yieldedSteps <= YIELDED_STEPS_MAX)
        || !executor.ensureOnPool()) {
      return;
    }
    yieldedSteps = 0;
    ParticipantCall call = callQueue.pollLarge();
    if (call != null) {
      deliver(call);
    }
  }

  private void deliver(ParticipantCall call) {
    if (host.accepts(call)) {
      host.submit(call);
    } else {
      ParticipantResponder.fail(call, role.notLeader());
    }
  }

  /// Passes queued writes to the participant until the time slice ends.
  private void deliverWrites() {
    do {
      PendingWrite write = writeQueue.poll();
      if (write == null) {
        return;
      }
      deliver(write);
    } while (!executor.isSliceOver());
  }

  private void deliver(PendingWrite write) {
    Failure refused = preconditions.check(write, leader.term);
    if (refused != null) {
      leader.failUnproposed(write, refused);
    } else if (write.command() instanceof Command.Keyless) {
      host.submitKeyless(write);
    } else {
      if (write.command().isClientRequest()) {
        leader.writesById.remove(write.command().id(), write);
      }
      host.submit(new ParticipantCall.Write(write, 0, lease.session()));
    }
  }

  private void proposeEntries() {
    if (leader.inFlightCount() == 0) {
      pacer.onNoEntryInFlight(host.readyCount());
    }
    while (host.hasProposals() && mayPropose()) {
      if (leader.inFlightCount() == 0
          && !host.hasLargeProposal()
          && pacer.delaysEntry(host.readyCount())) {
        return;
      }
      InFlightEntry entry = entries.newEntry();
      entry.completionQueue = completedEntries;
      leader.begin(entry);
      host.fillEntry(entries.beginEffects(leader), entry);
      entries.propose(leader, entry, this);
    }
  }

  /// Returns whether another entry may be proposed. One extra entry is allowed if the newest has no
  /// waiting caller, so that callers do not queue behind cleanup.
  private boolean mayPropose() {
    int inFlight = leader.inFlightCount();
    InFlightEntry newest = leader.newest();
    boolean unawaited = newest != null && newest.awaitedCount == 0 && newest.writes.isEmpty();
    return pacer.allowsEntry(unawaited && host.readyCount() > 0 ? inFlight - 1 : inFlight);
  }

  /// Lets the participant respond to its applied writes before a handover stops it, so that no
  /// write becomes ambiguous. Returns false while the outcome of an entry is pending.
  boolean drain() {
    if (!host.isCurrent(leader)) {
      return true;
    }
    deliverCompletedEntries();
    return !host.awaitsLog();
  }

  /// See {@link ParticipantHost#isIdle}.
  boolean isIdle() {
    return host.isIdle();
  }

  /// Returns whether this mode belongs to the leader's term.
  boolean belongsTo(@Nullable LeaderState current) {
    return current == leader;
  }

  /// Returns whether this mode belongs to the leader's term and the shard's current ownership.
  public boolean isCurrent(@Nullable LeaderState current) {
    return host.isCurrent(current);
  }

  public LockTable locks() {
    return host.locks();
  }

  /// Stops the participant and fails its pending calls.
  void stop(Failure failure) {
    ticks.reset();
    host.stop(failure);
  }

  @Override
  public long closedTimestampFor(InFlightEntry entry, long latest) {
    return host.advanceClosedTimestamp();
  }

  @Override
  public boolean hasLocks() {
    return host.hasLocks();
  }

  @Override
  public List<IntentHolder> intentHolders() {
    return host.intents().holders();
  }

  @Override
  public @Nullable IntentIndex intentIndex() {
    return host.isCurrent(role.leader()) ? host.intents() : null;
  }

  @Override
  public long completeUpTo(List<Span> spans) {
    return host.completeUpTo(spans);
  }

  @Override
  public OptionalLong appliedUpTo(LeaderState current, List<Span> spans, long latest) {
    long applied = host.completeUpTo(spans);
    if (latest - applied > ParticipantHost.CLOSING_LAG_MAX) {
      // A run advances the closed timestamp, and callers poll repeatedly.
      executor.schedule();
    }
    return OptionalLong.of(applied);
  }
}
