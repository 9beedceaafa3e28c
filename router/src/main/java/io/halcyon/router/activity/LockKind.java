package io.halcyon.router.activity;

/// The kind of lock that a statement waits for in {@link Phase#LOCK}.
public enum LockKind {
  ROW,
  /// The outcome of a commit whose intent a read has encountered.
  INTENT,
  TABLE,
  ADVISORY
}
