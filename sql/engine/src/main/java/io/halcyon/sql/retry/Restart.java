package io.halcyon.sql.retry;

/// How the next attempt begins.
///
/// @param hasSentResults whether the client has received results of the last attempt. It may then
///   know its clock readings and its transaction id, and rely on its locks.
public record Restart(Locks locks, boolean hasSentResults) {
  /// The row and table locks with which it begins.
  public enum Locks {
    /// Those of the last attempt, where possible.
    KEPT,
    NONE,
    /// The writers' lock of each contended table. It has no row locks, for which those writers may
    /// be waiting.
    WRITERS
  }
}
