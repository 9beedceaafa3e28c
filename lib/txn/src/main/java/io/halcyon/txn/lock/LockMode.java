package io.halcyon.txn.lock;

/// How a key is locked: PostgreSQL's four modes of row locks, the weakest first.
///
/// | conflicts | `KEY_SHARED` | `SHARED` | `NO_KEY_EXCLUSIVE` | `EXCLUSIVE` |
/// |---|---|---|---|---|
/// | `KEY_SHARED` | | | | x |
/// | `SHARED` | | | x | x |
/// | `NO_KEY_EXCLUSIVE` | | x | x | x |
/// | `EXCLUSIVE` | x | x | x | x |
public enum LockMode {
  /// `FOR KEY SHARE`: the value may change, but only by writes that keep the row's keys.
  KEY_SHARED,
  /// `FOR SHARE`.
  SHARED,
  /// `FOR NO KEY UPDATE`, and writes that keep the row's keys.
  NO_KEY_EXCLUSIVE,
  /// `FOR UPDATE`, and all other writes.
  EXCLUSIVE;

  /// Returns whether two transactions may hold a key in these modes at the same time.
  public boolean isCompatibleWith(LockMode other) {
    return switch (this) {
      case KEY_SHARED -> other != EXCLUSIVE;
      case SHARED -> other == KEY_SHARED || other == SHARED;
      case NO_KEY_EXCLUSIVE -> other == KEY_SHARED;
      case EXCLUSIVE -> false;
    };
  }

  /// Returns whether this mode is at least as strong as `other`.
  public boolean covers(LockMode other) {
    return compareTo(other) >= 0;
  }

  /// Returns whether at most one transaction holds a key in this mode.
  public boolean isExclusive() {
    return covers(NO_KEY_EXCLUSIVE);
  }
}
