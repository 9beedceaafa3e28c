package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A privilege that a role gets on newly created objects: `ALTER DEFAULT PRIVILEGES`.
///
/// @param owner id of the role that creates the objects
/// @param schema id of the objects' schema, or {@link #anywhereIn} a database for all its schemas
/// @param revoked whether this entry withholds a privilege that the role would otherwise get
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

  /// Returns whether a role gets the privilege unless it is {@link #revoked}.
  public boolean isBuiltInFor(int role, CatalogSnapshot catalog) {
    return schema == anywhereIn(catalog)
        && (role == owner
            || ((kind == Kind.FUNCTIONS || kind == Kind.TYPES)
                && role == RoleDescriptor.PUBLIC.id()));
  }

  /// Returns the `schema` value that denotes all schemas of the catalog's current database.
  public static int anywhereIn(CatalogSnapshot catalog) {
    int database = catalog.database().id();
    return database == DatabaseDescriptor.FIRST_ID ? 0 : database;
  }

  /// The kind of object that a privilege applies to.
  public enum Kind {
    /// Includes views and materialized views.
    TABLES,
    SEQUENCES,
    SCHEMAS,
    /// Databases have no default privileges.
    DATABASES,
    /// Tablespaces have no default privileges.
    TABLESPACES,
    /// Includes procedures.
    FUNCTIONS,
    /// Includes domains. Row types have no default privileges.
    TYPES;

    /// Returns all privileges that exist for this kind.
    public Set<Privilege> privileges() {
      return switch (this) {
        case TABLES -> EnumSet.range(Privilege.INSERT, Privilege.TRIGGER);
        case SEQUENCES -> EnumSet.of(Privilege.SELECT, Privilege.UPDATE, Privilege.USAGE);
        case SCHEMAS -> EnumSet.of(Privilege.USAGE, Privilege.CREATE);
        case DATABASES -> EnumSet.of(Privilege.CREATE, Privilege.TEMPORARY, Privilege.CONNECT);
        case TABLESPACES -> EnumSet.of(Privilege.CREATE);
        case FUNCTIONS -> EnumSet.of(Privilege.EXECUTE);
        case TYPES -> EnumSet.of(Privilege.USAGE);
      };
    }

    /// Returns whether `USAGE` on an object is the privilege on a type. Tables and views have no
    /// `USAGE` of their own, so theirs stands for their row type.
    public static boolean definesType(@Nullable Descriptor object) {
      return object instanceof UserDefinedType || RowTypes.oid(object) != 0;
    }

    /// Returns the kind of an object; null if that kind has no privileges.
    public static @Nullable Kind of(Descriptor object) {
      return switch (object) {
        case SequenceDescriptor _ -> SEQUENCES;
        case DatabaseDescriptor _ -> DATABASES;
        case TablespaceDescriptor _ -> TABLESPACES;
        case SchemaDescriptor _ -> SCHEMAS;
        case Relation _ -> TABLES;
        case FunctionDescriptor _ -> FUNCTIONS;
        case CustomObject _ -> null;
        case PublicationDescriptor _, SubscriptionDescriptor _ -> null;
        case UserDefinedType _ -> TYPES;
        case CollationDescriptor _, RoleDescriptor _ -> null;
      };
    }
  }

  /// Returns whether this entry applies to an object that a role has just created.
  public boolean isOn(Descriptor object, int madeBy, CatalogSnapshot catalog) {
    return owner == madeBy
        && kind == Kind.of(object)
        && (schema == anywhereIn(catalog)
            || (object instanceof Relation made && made.schema() == schema)
            || (object instanceof UserDefinedType type && type.schema() == schema)
            || (object instanceof FunctionDescriptor function && function.schema() == schema));
  }

  /// Returns whether this entry is in effect in a database. It is not once its schema has been
  /// dropped.
  public boolean holdsIn(CatalogSnapshot catalog) {
    return schema == anywhereIn(catalog) || catalog.find(schema) instanceof SchemaDescriptor;
  }

  /// Returns whether this entry is in effect in any database.
  public boolean holdsSomewhere(CatalogSnapshot catalog) {
    return schema == 0 || catalog.whole().find(schema) != null;
  }
}
