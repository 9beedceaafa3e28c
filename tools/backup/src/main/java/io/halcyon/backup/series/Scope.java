package io.halcyon.backup.series;

import io.halcyon.backup.KeyRange;
import io.halcyon.backup.format.Manifest;

/// What a backup was asked to hold: the cluster, one database or one prefix. It does not depend on
/// the tables and keys that existed then.
///
/// @param range ignored for a database
/// @param database empty unless the backup has only that one
public record Scope(KeyRange range, String database) {
  public Scope {
    range = database.isEmpty() ? range : KeyRange.SQL;
  }

  public static Scope of(Manifest manifest) {
    Manifest.Database only = manifest.database();
    return new Scope(
        new KeyRange(manifest.start(), manifest.end()), only == null ? "" : only.name());
  }

  public boolean covers(Scope other) {
    return range.covers(other.range) && (database.isEmpty() || database.equals(other.database));
  }

  boolean isSame(Scope other) {
    return covers(other) && other.covers(this);
  }

  /// Returns the scope as a part of a message.
  public String describe() {
    if (!database.isEmpty()) {
      return "the database " + database;
    }
    return range.isAll() ? "the whole cluster" : "the keys of one prefix";
  }
}
