package io.halcyon.router.access;

/// The category of a request, which determines the privileges that it needs.
public enum RequestCategory {
  /// SQL statements, change feeds and pipelined operations, which are authorized individually.
  SQL,
  /// The key-value API. Open to roles with any key privilege; each access is then authorized
  /// individually.
  KEY_VALUE,
  /// Cluster administration, other users' transactions, and backups. Superusers only.
  ADMINISTRATION
}
