package io.halcyon.sql.bound;

/// PostgreSQL's row lock modes, weakest first.
public enum LockStrength {
  KEY_SHARE,
  SHARE,
  NO_KEY_UPDATE,
  UPDATE;

  /// Returns the SQL keywords that follow `FOR`.
  public String words() {
    return name().replace('_', ' ');
  }
}
