package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A privilege that a role gets on objects when they are made: `ALTER DEFAULT PRIVILEGES`.
///
/// @param owner id of the role that makes them
/// @param schema id of the one that they are made in; {@link #anywhereIn} a database for any of its
/// @param revoked whether the role does not get it, though it would without any default privileges
public record DefaultPrivilege(
    int owner,
    int schema,
    Kind kind,
    Privilege privilege,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean grantable,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean revoked) {
  public DefaultPrivilege with(boolean isGrantable, boolean isRevoked) {
    return new DefaultPrivilege(owner, schema, kind, privilege, isGrantable, isRevoked);
  }

  /// Returns whether a role gets it unless it is {@link #revoked}.
  public boolean isBuiltInFor(int role, CatalogSnapshot catalog) {
    return schema == anywhereIn(catalog)
        && (role == owner || (kind == Kind.FUNCTIONS && role == RoleDescriptor.PUBLIC.id()));
  }

  /// Returns what stands for all schemas of the database that a catalog is seen in.
  public static int anywhereIn(CatalogSnapshot catalog) {
    int database = catalog.database().id();
    return database == DatabaseDescriptor.FIRST_ID ? 0 : database;
  }

  /// What it is on.
  public enum Kind {
    /// Views of both kinds, too.
    TABLES,
    SEQUENCES,
    SCHEMAS,
    /// There are no default privileges on these.
    DATABASES,
    /// Nor on these.
    TABLESPACES,
    /// Procedures, too.
    FUNCTIONS;

    /// Returns all privileges that there are on it.
    public Set<Privilege> privileges() {
      return switch (this) {
        case TABLES -> EnumSet.range(Privilege.INSERT, Privilege.TRIGGER);
        case SEQUENCES -> EnumSet.of(Privilege.SELECT, Privilege.UPDATE, Privilege.USAGE);
        case SCHEMAS -> EnumSet.of(Privilege.USAGE, Privilege.CREATE);
        case DATABASES -> EnumSet.of(Privilege.CREATE, Privilege.TEMPORARY, Privilege.CONNECT);
        case TABLESPACES -> EnumSet.of(Privilege.CREATE);
        case FUNCTIONS -> EnumSet.of(Privilege.EXECUTE);
      };
    }

    /// Returns the kind of an object; null if there are no privileges on it.
    public static @Nullable Kind of(Descriptor object) {
      return switch (object) {
        case SequenceDescriptor _ -> SEQUENCES;
        case DatabaseDescriptor _ -> DATABASES;
        case TablespaceDescriptor _ -> TABLESPACES;
        case SchemaDescriptor _ -> SCHEMAS;
        case Relation _ -> TABLES;
        case FunctionDescriptor _ -> FUNCTIONS;
        case CollationDescriptor _, UserDefinedType _, RoleDescriptor _ -> null;
      };
    }
  }

  /// Returns whether it is on an object that a role has just made.
  public boolean isOn(Descriptor object, int madeBy, CatalogSnapshot catalog) {
    return owner == madeBy
        && kind == Kind.of(object)
        && (schema == anywhereIn(catalog)
            || (object instanceof Relation made && made.schema() == schema)
            || (object instanceof FunctionDescriptor function && function.schema() == schema));
  }

  /// Returns whether it means anything in a database: not when its schema has been dropped.
  public boolean holdsIn(CatalogSnapshot catalog) {
    return schema == anywhereIn(catalog) || catalog.find(schema) instanceof SchemaDescriptor;
  }

  /// Returns whether it means anything in any database.
  public boolean holdsSomewhere(CatalogSnapshot catalog) {
    return schema == 0 || catalog.whole().find(schema) != null;
  }
}
