package io.halcyon.node.replica.mode;

import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.state.ShardExecutor;
import io.halcyon.node.replica.txn.StagedLoads;
import io.halcyon.node.replica.write.EntryProposer;
import io.halcyon.node.replica.write.GroupCommitPacer;
import io.halcyon.node.replica.write.WriteQueue;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.txn.participant.IntentHolder;
import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The leader's mode while no transaction uses the shard: {@link PlainModeBatch} evaluates queued
/// writes straight into log entries, without locks or a timestamp cache. Reads go to the store.
///
/// Owned by the shard's executor, except for the methods that {@link LeaderMode} declares.
public final class PlainMode implements LeaderMode {
  /// Creates the evaluator of one entry.
  public interface BatchFactory {
    PlainModeBatch create(
        WritePrefetches prefetches, EntryWriter writer, LeaderState leader, InFlightEntry entry);
  }

  private final ReplicaRole role;
  private final ReplicaData data;
  private final FloorKeeper floor;
  private final IntSupplier clusterVersion;
  private final ReplicaConfig config;
  private final ShardExecutor executor;
  private final WriteQueue writeQueue;
  private final GroupCommitPacer pacer;
  private final EntryProposer entries;
  private final WritePrefetches prefetches;
  private final BatchFactory batches;
  private boolean loadPending;

  public PlainMode(
      ReplicaRole role,
      ReplicaData data,
      FloorKeeper floor,
      IntSupplier clusterVersion,
      ReplicaConfig config,
      ShardExecutor executor,
      WriteQueue writeQueue,
      GroupCommitPacer pacer,
      EntryProposer entries,
      WritePrefetches prefetches,
      BatchFactory batches) {
    this.role = role;
    this.data = data;
    this.floor = floor;
    this.clusterVersion = clusterVersion;
    this.config = config;
    this.executor = executor;
    this.writeQueue = writeQueue;
    this.pacer = pacer;
    this.entries = entries;
    this.prefetches = prefetches;
    this.batches = batches;
  }

  /// Returns whether a write has been deferred that only the participant can evaluate.
  boolean hasPendingLoad() {
    return loadPending;
  }

  /// Proposes an entry if one is due. Returns whether there may be more work.
  ///
  /// @param inFlight the number of entries in flight
  boolean evaluate(LeaderState leader, int inFlight) {
    int queued = writeQueue.size();
    if (inFlight == 0) {
      pacer.onNoEntryInFlight(queued);
    }
    if (writeQueue.isEmpty()
        || !pacer.allowsEntry(inFlight)
        || (inFlight == 0 && pacer.delaysEntry(queued))) {
      return false;
    }
    return proposeEntry(leader) || (loadPending && role.isBoundReady());
  }

  /// Evaluates and proposes one entry. Returns whether there was any progress.
  private boolean proposeEntry(LeaderState leader) {
    InFlightEntry entry = entries.beginEntry(leader);
    boolean evaluated = false;
    try {
      int settled = fillEntry(leader, entry);
      evaluated = true;
      if (entry.writes.isEmpty()) {
        leader.abandon(entry);
        return settled > 0;
      }
      entries.propose(leader, entry, this);
      return true;
    } finally {
      if (!evaluated) {
        entry.writes.forEach(write -> leader.failUnproposed(write, role.notLeader()));
        leader.abandon(entry);
      }
    }
  }

  /// Evaluates writes until the entry is full or the queue is exhausted. Returns the number of
  /// writes that were settled without the entry.
  private int fillEntry(LeaderState leader, InFlightEntry entry) {
    EntryWriter writer = entries.beginEffects(leader);
    prefetches.retainOnly(leader);
    PlainModeBatch batch = batches.create(prefetches, writer, leader, entry);
    int settled = 0;
    writeQueue.beginPass();
    for (int taken = 0; taken < config.entryOpsMax(); taken++) {
      PendingWrite write = writeQueue.peekNext();
      if (write == null
          || (!entry.writes.isEmpty() && writer.bytes() + write.bytes() > config.entryBytesMax())) {
        break;
      }
      writeQueue.removeNext();
      switch (process(batch, leader, write)) {
        case SETTLED -> settled++;
        case IN_ENTRY -> {}
        case DEFERRED -> writeQueue.defer(write);
      }
    }
    writeQueue.endPass();
    return settled;
  }

  private PlainModeBatch.Step process(
      PlainModeBatch batch, LeaderState leader, PendingWrite write) {
    if (StagedLoads.appliesTo(write.command(), role.shard(), clusterVersion)) {
      // Only the participant lets other writes overtake a load that is being staged.
      loadPending = true;
      return PlainModeBatch.Step.DEFERRED;
    }
    PlainModeBatch.Step step = null;
    try {
      step = batch.process(write);
      return step;
    } finally {
      if (step == null) {
        leader.failUnproposed(write, role.notLeader());
      }
    }
  }

  void discardPrefetches() {
    prefetches.retainOnly(null);
  }

  /// Leaves the deferred writes to the participant.
  void onParticipantStarting() {
    discardPrefetches();
    loadPending = false;
  }

  @Override
  public long closedTimestampFor(InFlightEntry entry, long latest) {
    long below = entry.firstTimestamp > 0 ? entry.firstTimestamp - 1 : latest;
    return Math.min(below, floor.floor());
  }

  @Override
  public boolean hasLocks() {
    return false;
  }

  @Override
  public List<IntentHolder> intentHolders() {
    return List.of();
  }

  @Override
  public @Nullable IntentIndex intentIndex() {
    return null;
  }

  @Override
  public long completeUpTo(List<Span> spans) {
    return data.mayHoldIntents() ? 0 : Long.MAX_VALUE;
  }

  @Override
  public OptionalLong appliedUpTo(LeaderState leader, List<Span> spans, long latest) {
    if (data.mayHoldIntents() && !role.isSystem()) {
      // The participant, which indexes the intents, is about to start.
      executor.schedule();
      return OptionalLong.empty();
    }
    return OptionalLong.of(leader.allAppliedUpTo(latest));
  }
}
