package io.halcyon.sql.bound;

/// PostgreSQL's modes of row locks, the weakest first.
public enum LockStrength {
  KEY_SHARE,
  SHARE,
  NO_KEY_UPDATE,
  UPDATE;

  /// Returns it as it is written after `FOR`.
  public String words() {
    return name().replace('_', ' ');
  }
}
