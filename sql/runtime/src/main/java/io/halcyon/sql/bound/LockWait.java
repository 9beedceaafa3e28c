package io.halcyon.sql.bound;

/// The wait policy for a lock that another transaction holds.
public enum LockWait {
  WAIT,
  NOWAIT,
  SKIP
}
