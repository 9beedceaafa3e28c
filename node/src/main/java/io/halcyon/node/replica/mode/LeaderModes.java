package io.halcyon.node.replica.mode;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.txn.ParticipantCallQueue;
import io.halcyon.txn.lock.LockTable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds a leader's current {@link LeaderMode}, and makes all transitions between the modes
/// (ADR-0012). A replica starts in plain mode, and returns to it when it does not lead.
///
/// ```text
/// From         To           Method                   Cause                          Precondition
/// Plain        Participant  transitionToParticipant  a call for the participant,    no entry is
///                                                    stored intents, a staged       in flight
///                                                    load, the end of a handover
/// Participant  Plain        transitionToPlain        no transaction for a while     it is idle
/// Participant  Plain        stopParticipant          a handover of locks, the end   none
///                                                    of the term, a store failure
/// ```
///
/// Any other transition throws {@link InvariantViolation}.
///
/// Only `transitionToPlain` sends reads back to the store. After `stopParticipant`, the term's
/// reads keep queueing for the next participant, because plain mode has not tracked the last one's
/// writes.
///
/// Owned by the shard's executor, unless a method states otherwise.
public final class LeaderModes {
  private static final Logger log = LoggerFactory.getLogger(LeaderModes.class);

  /// Creates the participant mode of a term.
  public interface ParticipantFactory {
    /// @param locks the locks with which the participant starts
    ParticipantMode create(LeaderState leader, LockTable locks);
  }

  private final ReplicaRole role;
  private final ReplicaData data;
  private final HlcClock clock;
  private final ParticipantCallQueue callQueue;
  private final PlainMode plain;
  private final ParticipantFactory participants;
  private volatile LeaderMode current;

  public LeaderModes(
      ReplicaRole role,
      ReplicaData data,
      HlcClock clock,
      ParticipantCallQueue callQueue,
      PlainMode plain,
      ParticipantFactory participants) {
    this.role = role;
    this.data = data;
    this.clock = clock;
    this.callQueue = callQueue;
    this.plain = plain;
    this.participants = participants;
    this.current = plain;
  }

  /// Returns the current mode. Callable from any thread.
  public LeaderMode current() {
    return current;
  }

  /// Returns whether a read may bypass the participant. Intents can exist before the participant
  /// has started: at the start of a term, and after an ownership change. Callable from any thread,
  /// after the read has taken its timestamp; see {@link LeaderState#isParticipantActive}.
  public boolean allowsPlainRead(LeaderState leader) {
    return !data.mayHoldIntents() && !leader.isParticipantActive();
  }

  /// Evaluates queued requests in the current mode, and switches the mode if that is due. Returns
  /// whether there may be more work.
  public boolean evaluate(LeaderState leader) {
    return switch (current) {
      case PlainMode _ -> evaluatePlain(leader);
      case ParticipantMode participant -> evaluateParticipant(leader, participant);
    };
  }

  /// Like {@link #evaluate} in plain mode, which alone can evaluate a term's first entry.
  public boolean evaluatePlain(LeaderState leader) {
    int inFlight = leader.inFlightCount();
    boolean needsParticipant =
        plain.hasPendingLoad() || !callQueue.isEmpty() || data.mayHoldIntents();
    if (!needsParticipant || !role.isBoundReady() || role.isSystem()) {
      return plain.evaluate(leader, inFlight);
    }
    if (inFlight > 0) {
      return false;
    }
    transitionToParticipant(leader, noLocks());
    return true;
  }

  private boolean evaluateParticipant(LeaderState leader, ParticipantMode participant) {
    boolean more = participant.evaluate();
    if (callQueue.isEmpty() && participant.isIdle()) {
      transitionToPlain(leader);
    }
    return more;
  }

  /// Returns whether a handover may stop the current mode without making a write ambiguous; see
  /// {@link ParticipantMode#drain}.
  public boolean drain() {
    return !(current instanceof ParticipantMode participant) || participant.drain();
  }

  /// Stops the participant of a term that has ended.
  public void switchTerm(@Nullable LeaderState leader) {
    if (current instanceof ParticipantMode participant && !participant.belongsTo(leader)) {
      stopParticipant(role.notLeader());
    }
  }

  /// Stops the participant and returns its locks; an empty table in plain mode.
  public LockTable beginHandover() {
    if (current instanceof ParticipantMode participant) {
      stopParticipant(role.notLeader());
      return participant.locks();
    }
    return noLocks();
  }

  /// Resumes evaluation with the locks that a handover has restored.
  public void endHandover(LeaderState leader, LockTable locks) {
    if (locks.size() > 0 || leader.isParticipantActive()) {
      transitionToParticipant(leader, locks);
    }
  }

  /// Fails the calls that the participant holds, and discards what either mode has prepared.
  public void failAll(Failure failure) {
    if (current instanceof ParticipantMode) {
      stopParticipant(failure);
    }
    plain.discardPrefetches();
  }

  void transitionToParticipant(LeaderState leader, LockTable locks) {
    if (current != plain) {
      throw illegalTransition("the participant is already running");
    }
    if (leader.inFlightCount() > 0) {
      throw illegalTransition("the participant cannot start while an entry is in flight");
    }
    plain.onParticipantStarting();
    // Announced to readers before the participant takes its timestamp cache's low-water mark.
    leader.setParticipantActive(true);
    ParticipantMode participant = participants.create(leader, locks);
    current = participant;
    participant.start();
    log.atDebug()
        .addKeyValue("shard", role.shard())
        .addKeyValue("term", leader.term)
        .log("the participant evaluates");
  }

  void transitionToPlain(LeaderState leader) {
    ParticipantMode participant = requireParticipant();
    if (!participant.isIdle()) {
      throw illegalTransition("transactions still use the participant");
    }
    leader.pending.recordUntrackedWrites(clock.now());
    stopParticipant(role.notLeader());
    // The participant's index is empty, and it covers all intents except those of a later leader.
    data.recheckIntents(
        () -> data.store().appliedTerm() != leader.term || !participant.isCurrent(role.leader()));
    leader.setParticipantActive(false);
  }

  void stopParticipant(Failure failure) {
    ParticipantMode participant = requireParticipant();
    current = plain;
    participant.stop(failure);
  }

  private ParticipantMode requireParticipant() {
    if (current instanceof ParticipantMode participant) {
      return participant;
    }
    throw illegalTransition("the leader is already in plain mode");
  }

  private InvariantViolation illegalTransition(String reason) {
    return new InvariantViolation(
        "illegal mode transition of shard " + role.shard() + ": " + reason);
  }

  private static LockTable noLocks() {
    return LockTable.seeded(Randomness.identity());
  }
}
