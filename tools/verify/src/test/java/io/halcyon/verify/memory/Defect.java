package io.halcyon.verify.memory;

/// A defect that the in-memory database can simulate.
public enum Defect {
  NONE,
  /// Transactions commit even if other transactions changed their read set.
  LOST_UPDATE,
  /// Transactions commit unless another transaction changed their write set: snapshot isolation.
  WRITE_SKEW,
  /// Some reads return an earlier state.
  STALE_READ,
  /// A multi-key read sees each key at a different moment.
  UNRELATED_SNAPSHOTS,
  /// The writes of a commit become visible one after the other.
  TORN_COMMIT,
  /// Some acknowledged writes are not applied.
  LOST_WRITE,
  /// Some transactions take effect although they are reported as aborted.
  COMMITTED_ABORT,
  /// Watchers miss some changes.
  LOST_CHANGE,
  /// A stream starts at its first poll, not when it is opened.
  LATE_START,
  /// Streams behind the load balancer deliver nothing for a long time.
  STALLED_STREAM,
  /// Some values are returned corrupted.
  DAMAGE
}
