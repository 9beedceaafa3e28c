package io.halcyon.node.replica.mode;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.Evaluator;
import io.halcyon.node.replica.command.Overlay;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.command.SingleWrite;
import io.halcyon.node.replica.command.StoredWriteOutcome;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.PendingKeys;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.write.WritePreconditions;
import io.halcyon.node.replica.write.WriteResponder;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.rocks.ReadScope;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.txn.bound.LogBound;
import io.halcyon.txn.participant.WouldBlockException;
import io.halcyon.txn.record.RequestOutcome;
import java.util.List;
import java.util.Map;

/// Evaluates one entry's writes in plain mode, the fast path for single operations while no
/// transaction uses the shard (ADR-0012).
///
/// Used by the shard's executor.
public final class PlainModeBatch {
  /// The outcome of evaluating a write.
  enum Step {
    /// The write has its response, or shares the response of its first attempt.
    SETTLED,
    IN_ENTRY,
    /// The write must wait for entries in flight, or for the disk.
    DEFERRED
  }

  private final ReplicaRole role;
  private final ReplicaData data;
  private final LogBound bound;
  private final HlcClock clock;
  private final WritePreconditions preconditions;
  private final WriteResponder writeResponder;

  private final WritePrefetches prefetches;
  private final EntryWriter writer;
  private final LeaderState leader;
  private final InFlightEntry entry;
  private final ShardStore store;
  private final Overlay overlay;
  private final Evaluator evaluator;

  public PlainModeBatch(
      ReplicaRole role,
      ReplicaData data,
      LogBound bound,
      HlcClock clock,
      WritePreconditions preconditions,
      WriteResponder writeResponder,
      WritePrefetches prefetches,
      EntryWriter writer,
      LeaderState leader,
      InFlightEntry entry) {
    this.role = role;
    this.data = data;
    this.bound = bound;
    this.clock = clock;
    this.preconditions = preconditions;
    this.writeResponder = writeResponder;

    this.prefetches = prefetches;
    this.writer = writer;
    this.leader = leader;
    this.entry = entry;
    this.store = data.store();
    this.overlay = new Overlay(store::newest);
    this.evaluator = new Evaluator(Evaluator.into(writer), overlay);
  }

  Step process(PendingWrite write) {
    Step step;
    try {
      step = attempt(write);
    } catch (WouldBlockException _) {
      return Step.DEFERRED;
    }
    if (step != Step.DEFERRED) {
      prefetches.release(write);
    }
    return step;
  }

  private Step attempt(PendingWrite write) {
    Command command = write.command();
    Failure refused = preconditions.checkQueued(write, leader.term);
    if (refused != null) {
      return refuse(write, refused);
    }
    // Only the participant respects intents, and whether there are any is known only once the
    // term's first entry is applied.
    if (command.isClientRequest() && (!role.isBoundReady() || data.mayHoldIntents())) {
      return Step.DEFERRED;
    }
    Failure denied = preconditions.checkCommand(command, store.forgottenBeforeMillis());
    if (denied != null) {
      return refuse(write, denied);
    }
    if (prefetches.delays(write)) {
      return Step.DEFERRED;
    }
    if (command.isClientRequest() && tryDeduplicate(write)) {
      return Step.SETTLED;
    }
    if (command.reads() && mustWait(command.keys())) {
      return Step.DEFERRED;
    }
    overlay.prefetched(command.reads() ? prefetches.versions(write, overlay) : Map.of());
    return evaluate(write);
  }

  private Step refuse(PendingWrite write, Failure failure) {
    leader.failUnproposed(write, failure);
    return Step.SETTLED;
  }

  /// Deduplicates a write whose request id is known: responds to it, or attaches it to its first
  /// attempt. Returns false for a new request.
  private boolean tryDeduplicate(PendingWrite write) {
    RequestId id = write.command().id();
    PendingWrite first = leader.writesById.putIfAbsent(id, write);
    // A write that was deferred earlier finds itself as the first attempt.
    if (first != null && first != write) {
      Failure mismatch = first.checkRetry(write);
      if (mismatch != null) {
        write.fail(mismatch);
        return true;
      }
      if (first.attachRetry(write)) {
        return true;
      }
      if (!leader.writesById.replace(id, first, write)) {
        // The first attempt has completed, and has left either its outcome or nothing.
        leader.writesById.put(id, write);
      } else if (!hasCachedOutcome(id)) {
        // The first attempt has had its response but has not completed. This term cannot know
        // whether it will be applied.
        leader.writesById.put(id, first);
        write.fail(role.notLeader());
        return true;
      }
    }
    RequestOutcome known = prefetches.outcome(write);
    if (known == null) {
      return false;
    }
    leader.writesById.remove(id, write);
    write.setResult(known.at(), SingleWrite.result(write, known.answer(), known.at()));
    writeResponder.respondAfterFloor(known.at(), entry.session, List.of(write));
    return true;
  }

  private boolean hasCachedOutcome(RequestId id) {
    try {
      return ReadScope.cacheOnly(() -> store.outcome(id) != null);
    } catch (WouldBlockException _) {
      return false;
    }
  }

  private boolean mustWait(List<byte[]> keys) {
    for (byte[] key : keys) {
      if (leader.pending.isInFlight(PendingKeys.stripe(key)) && !overlay.wrote(key)) {
        return true;
      }
    }
    return false;
  }

  private Step evaluate(PendingWrite write) {
    Command command = write.command();
    if (command instanceof Command.Keyless keyless) {
      write.setResult(0, Evaluator.keyless(keyless, writer));
      entry.add(write);
      return Step.IN_ENTRY;
    }
    int[] stripes = command.keys().stream().mapToInt(PendingKeys::stripe).toArray();
    for (int stripe : stripes) {
      leader.pending.begin(stripe);
    }
    write.setStripes(stripes);
    long timestamp = commitTimestamp();
    if (timestamp < 0) {
      return refuse(write, role.notLeader());
    }
    Evaluator.Result result = evaluator.evaluate(command, timestamp);
    write.setResult(timestamp, result);
    if (command.isClientRequest()) {
      writer.outcome(
          command.id(),
          StoredKey.token(command.anchor()),
          new StoredWriteOutcome(timestamp, result).encode(write.fingerprint()));
    }
    entry.add(write);
    return Step.IN_ENTRY;
  }

  /// Returns a timestamp above all that this clock has issued or merged, and above the term's
  /// low-water mark (C1); -1 if this replica is no longer the leader.
  private long commitTimestamp() {
    long timestamp = clock.now();
    long lowWater = bound.lowWater(leader.term);
    if (timestamp > lowWater) {
      return timestamp;
    }
    if (lowWater == Long.MAX_VALUE || !clock.merge(lowWater)) {
      return -1;
    }
    return clock.now();
  }
}
