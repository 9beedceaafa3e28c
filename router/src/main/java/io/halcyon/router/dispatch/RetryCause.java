package io.halcyon.router.dispatch;

/// The reason why an operation was retried.
public enum RetryCause {
  NOT_LEADER,
  NOT_OWNER,
  UNAVAILABLE,
  BLOCKED,
  OVERLOADED,
  TIMEOUT,
  AMBIGUOUS,
  CORRUPTED,
  CLOCK_SKEW,
  NO_ROUTE,
  NO_ROOM
}
