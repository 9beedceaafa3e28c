package io.halcyon.sql.monitor;

/// Identifies a row of `pg_stat_statements`.
///
/// @param role the id of the user's role; 0 if it has none, in a pattern, and from a router of
///   0.5.0
public record StatementKey(String user, int role, int database, long fingerprint) {
  /// Returns a pattern, or a key without a role.
  public StatementKey(String user, int database, long fingerprint) {
    this(user, 0, database, fingerprint);
  }

  /// Returns whether this key, as a pattern, matches another. An empty user and zeros match all.
  boolean matches(StatementKey other) {
    return (user.isEmpty() || user.equals(other.user))
        && (database == 0 || database == other.database)
        && (fingerprint == 0 || fingerprint == other.fingerprint);
  }
}
