package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's predefined roles, with its OIDs. Their effects depend on the id and never on the
/// name. Every catalog has them, but stores one only after it has been changed.
public enum PredefinedRole {
  /// A member of the next three.
  MONITOR(3373),
  /// Has no effect, because every role reads all settings.
  READ_ALL_SETTINGS(3374),
  /// Sees the activity and statements of all roles, and the sizes of all databases.
  READ_ALL_STATS(3375),
  /// Has no effect, because Halcyon has none of the functions that it allows.
  STAT_SCAN_TABLES(3377),
  /// Cancels and terminates sessions, except those of superusers.
  SIGNAL_BACKEND(4200),
  /// Has `SELECT` on all relations, and `USAGE` on all schemas.
  READ_ALL_DATA(6181),
  /// Has `INSERT`, `UPDATE` and `DELETE` on all relations, and `USAGE` on all schemas.
  WRITE_ALL_DATA(6182),
  /// Halcyon's own: starts backups to any destination. Only a superuser grants it.
  START_BACKUP(9_070);

  /// The roles as a new cluster has them.
  static final List<RoleDescriptor> INITIAL =
      Stream.of(values()).map(PredefinedRole::initial).toList();

  public final int id;

  PredefinedRole(int id) {
    this.id = id;
  }

  private RoleDescriptor initial() {
    return RoleDescriptor.of(id, "pg_" + name().toLowerCase(Locale.ROOT), Set.of())
        .memberOf(
            this == MONITOR
                ? Set.of(READ_ALL_SETTINGS.id, READ_ALL_STATS.id, STAT_SCAN_TABLES.id)
                : Set.of());
  }

  /// Returns whether an id is that of a predefined role.
  public static boolean has(int id) {
    return Lists.any(INITIAL, each -> each.id() == id);
  }

  /// Returns whether the role with an id has a privilege on an object without any grant.
  public static boolean implies(int role, Privilege privilege, @Nullable Descriptor object) {
    boolean reads = role == READ_ALL_DATA.id;
    boolean writes = role == WRITE_ALL_DATA.id;
    return switch (privilege) {
      case USAGE -> (reads || writes) && object instanceof SchemaDescriptor;
      case SELECT -> reads && object instanceof Relation;
      case INSERT, UPDATE, DELETE -> writes && object instanceof Relation;
      case TRUNCATE, REFERENCES, TRIGGER, EXECUTE, CREATE, TEMPORARY, CONNECT -> false;
    };
  }
}
