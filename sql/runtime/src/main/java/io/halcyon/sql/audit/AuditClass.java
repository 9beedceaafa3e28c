package io.halcyon.sql.audit;

/// The kind of an audited action. Those of SQL statements have pgAudit's names.
public enum AuditClass {
  READ,
  WRITE,
  FUNCTION,
  /// Roles and privileges.
  ROLE,
  DDL,
  MISC,
  /// Settings that outlast a session, such as those of `ALTER SYSTEM`.
  SETTING,
  LOGIN,
  /// Changes of the cluster, and control of other users' sessions and transactions.
  ADMIN,
  /// Backups, exports and restores.
  BACKUP,
  ERASURE,
  /// Change feeds and logical replication.
  FEED,
  JOB
}
