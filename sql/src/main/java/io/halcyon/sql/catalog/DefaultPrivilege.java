package io.halcyon.sql.catalog;

import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import org.jspecify.annotations.Nullable;

/// A privilege that a role gets on objects when they are made: `ALTER DEFAULT PRIVILEGES`.
///
/// @param owner id of the role that makes them
/// @param schema id of the one that they are made in; {@link #ANYWHERE} for any
public record DefaultPrivilege(int owner, int schema, Kind kind, Privilege privilege) {
  public static final int ANYWHERE = 0;

  /// What it is on.
  public enum Kind {
    /// Views of both kinds, too.
    TABLES,
    SEQUENCES,
    SCHEMAS;

    /// Returns the kind of an object; null if there are no privileges on it.
    public static @Nullable Kind of(Descriptor object) {
      return switch (object) {
        case SequenceDescriptor _ -> SEQUENCES;
        case SchemaDescriptor _ -> SCHEMAS;
        case Relation _ -> TABLES;
        case OwnType _, RoleDescriptor _ -> null;
      };
    }
  }

  /// Returns whether it is on an object that a role has just made.
  public boolean isOn(Descriptor object, int madeBy) {
    return owner == madeBy
        && kind == Kind.of(object)
        && (schema == ANYWHERE || (object instanceof Relation made && made.schema() == schema));
  }

  /// Returns whether it means anything: not when its schema has been dropped.
  public boolean holdsIn(CatalogSnapshot catalog) {
    return schema == ANYWHERE || catalog.find(schema) != null;
  }
}
