package io.halcyon.txn.movement;

/// What is replicated of one movement: enough for anybody to carry it on.
///
/// @param id greater than that of every earlier movement
/// @param attempt greater with everybody who takes the movement over, and with every new beginning
/// @param epoch of the ring with which the tokens are handed over; 0 while they are copied
public record MoveRecord(long id, int attempt, Phase phase, long epoch) {
  /// How far a movement is.
  public enum Phase {
    /// The source owns the tokens; their records are copied.
    COPYING,
    /// The source may have given the tokens up, the target may own them.
    HANDING_OVER,
    /// The target owns the tokens and the ring says so; the source deletes what it has left.
    CLEANING
  }

  MoveRecord next(Phase next, long nextEpoch) {
    return new MoveRecord(id, attempt, next, nextEpoch);
  }

  MoveRecord takenOver() {
    return new MoveRecord(id, attempt + 1, phase, epoch);
  }

  /// Returns the name under which the target takes records in.
  public Session session() {
    return new Session(id, attempt);
  }
}
