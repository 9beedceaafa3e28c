package io.halcyon.node.replica.evaluation;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.txn.ParticipantHost;
import io.halcyon.node.replica.write.EntryProposer;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.participant.IntentHolder;
import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.record.Span;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Holds a leader's participant. One runs from the term's first applied entry to the term's end. A
/// handover of locks, which also follows each ownership change, stops it and starts another.
/// Requests wait in their queues while there is none.
///
/// The shard's executor starts, drives and stops it. The methods from {@link #host} on are callable
/// from any thread.
public final class CurrentParticipant implements EntryProposer.ClosedTimestampSource {
  /// Creates a participant.
  public interface Factory {
    /// @param locks the locks with which the participant starts
    ParticipantDriver create(LeaderState leader, LockTable locks);
  }

  private final ReplicaRole role;
  private final Factory factory;

  private volatile @Nullable ParticipantDriver running;

  public CurrentParticipant(ReplicaRole role, Factory factory) {
    this.role = role;
    this.factory = factory;
  }

  /// Evaluates queued requests, and returns whether there may be more work. The term's first entry
  /// must be applied.
  public boolean evaluate(LeaderState leader) {
    ParticipantDriver driver = running;
    if (driver != null) {
      return driver.evaluate();
    }
    if (!leader.isSettled()) {
      // A new participant would not know the keys and request ids that are in flight.
      return false;
    }
    start(leader, noLocks());
    return true;
  }

  /// Starts a participant. None may be running, and no entry may be in flight.
  public void start(LeaderState leader, LockTable locks) {
    if (running != null || leader.inFlightCount() > 0) {
      throw new InvariantViolation("a participant of shard " + role.shard() + " started too early");
    }
    ParticipantDriver driver = factory.create(leader, locks);
    running = driver;
    driver.host().start();
  }

  /// See {@link ParticipantDriver#drain}.
  public boolean drain() {
    ParticipantDriver driver = running;
    return driver == null || driver.drain();
  }

  /// Stops the participant of a term that has ended.
  public void switchTerm(@Nullable LeaderState leader) {
    ParticipantDriver driver = running;
    if (driver != null && !driver.belongsTo(leader)) {
      stop(role.notLeader());
    }
  }

  /// Stops the participant and returns its locks; an empty table if none runs.
  public LockTable stopForHandover() {
    ParticipantHost host = host();
    stop(role.notLeader());
    return host == null ? noLocks() : host.locks();
  }

  /// Stops the participant, if one runs, and fails its calls.
  public void stop(Failure failure) {
    ParticipantDriver driver = running;
    if (driver != null) {
      running = null;
      driver.stop(failure);
    }
  }

  /// Without a participant nothing is written, and the next one starts above the clock.
  @Override
  public long closedTimestamp(long latest) {
    ParticipantHost host = host();
    return host == null ? latest : host.advanceClosedTimestamp();
  }

  private static LockTable noLocks() {
    return LockTable.seeded(Randomness.identity());
  }

  /// Returns the host of the running participant, or null. Its term or ownership may have ended.
  public @Nullable ParticipantHost host() {
    ParticipantDriver driver = running;
    return driver == null ? null : driver.host();
  }

  /// See {@link ParticipantHost#tryAdmitRead}.
  public boolean tryAdmitRead(
      LeaderState leader, Ownership checked, List<Span> spans, long readAt) {
    ParticipantHost host = host();
    return host != null && host.tryAdmitRead(leader, checked, spans, readAt);
  }

  /// Returns the transactions that have intents here, as far as they are indexed.
  public List<IntentHolder> intentHolders() {
    ParticipantHost host = host();
    return host == null ? List.of() : host.intents().holders();
  }

  /// Returns the index of intents; null unless there is one for the current term and ownership.
  public @Nullable IntentIndex intentIndex() {
    ParticipantHost host = host();
    return host != null && host.isCurrent(role.leader()) ? host.intents() : null;
  }

  /// See {@link ParticipantHost#completeUpTo}; 0 without a participant.
  public long completeUpTo(List<Span> spans) {
    ParticipantHost host = host();
    return host == null ? 0 : host.completeUpTo(spans);
  }
}
