package io.halcyon.txn.movement;

/// The replicated state of one token move, which is enough for any driver to resume it.
///
/// @param id greater than the id of every earlier move
/// @param attempt incremented by every takeover and every restart of the move
/// @param epoch the ring epoch at which the tokens are handed over; 0 while they are copied
public record MoveRecord(long id, int attempt, Phase phase, long epoch) {
  /// The progress of a token move.
  public enum Phase {
    /// The source owns the tokens; their records are copied.
    COPYING,
    /// The source may have given the tokens up, the target may own them.
    HANDING_OVER,
    /// The published ring assigns the tokens to the target; the source deletes its leftover
    /// records.
    CLEANING
  }

  MoveRecord next(Phase next, long nextEpoch) {
    return new MoveRecord(id, attempt, next, nextEpoch);
  }

  MoveRecord takenOver() {
    return new MoveRecord(id, attempt + 1, phase, epoch);
  }

  /// Returns the session in which the target accepts records.
  public MoveSession session() {
    return new MoveSession(id, attempt);
  }
}
