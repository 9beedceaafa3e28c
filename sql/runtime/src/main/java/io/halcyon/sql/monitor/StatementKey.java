package io.halcyon.sql.monitor;

/// Identifies a row of `pg_stat_statements`.
public record StatementKey(String user, int database, long fingerprint) {
  /// Returns whether this key, as a pattern, matches another. An empty user and zeros match all.
  boolean matches(StatementKey other) {
    return (user.isEmpty() || user.equals(other.user))
        && (database == 0 || database == other.database)
        && (fingerprint == 0 || fingerprint == other.fingerprint);
  }
}
