package io.halcyon.router.activity;

/// What a statement waits for in {@link Phase#LOCK}.
public enum LockKind {
  ROW,
  /// The outcome of a commit, whose intent a read has met.
  INTENT,
  TABLE,
  ADVISORY
}
