package io.halcyon.sql.bound;

/// What to do about a lock that another one has.
public enum LockWait {
  WAIT,
  NOWAIT,
  SKIP
}
