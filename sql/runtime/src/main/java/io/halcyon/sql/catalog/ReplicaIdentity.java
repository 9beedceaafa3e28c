package io.halcyon.sql.catalog;

/// Which columns identify a table's updated or deleted row to a subscriber.
public enum ReplicaIdentity {
  /// Those of the primary key, if there is one.
  DEFAULT('d'),
  /// All columns.
  FULL('f'),
  NOTHING('n'),
  /// Those of a unique index, for as long as it exists.
  INDEX('i');

  private final char code;

  ReplicaIdentity(char code) {
    this.code = code;
  }

  /// Returns its letter in `pg_class.relreplident` and in the replication protocol.
  public char code() {
    return code;
  }
}
