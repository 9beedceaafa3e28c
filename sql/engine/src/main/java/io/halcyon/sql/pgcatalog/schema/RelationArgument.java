package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.PredefinedRole;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.pgcatalog.ObjectDirectory;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An entry of `pg_class`, as the argument of a system information function.
///
/// @param owned the id of the object that determines its owner
public record RelationArgument(long oid, String name, Kind kind, int owned) {
  /// The system columns in `attnum` order, from -1 downwards.
  private static final List<String> SYSTEM_COLUMNS =
      List.of("ctid", "xmin", "cmin", "xmax", "cmax", "tableoid");

  public enum Kind {
    TABLE,
    VIEW,
    SEQUENCE,
    SYSTEM,
    /// An index or a composite type, which has no privileges of its own.
    OTHER
  }

  /// Returns the relation with an OID, or null if there is none.
  public static @Nullable RelationArgument find(long oid, CatalogSnapshot catalog) {
    if (catalog.find((int) oid) instanceof Relation stored) {
      Kind kind =
          switch (stored) {
            case TableDescriptor _ -> Kind.TABLE;
            case ViewDescriptor _ -> Kind.VIEW;
            case SequenceDescriptor _ -> Kind.SEQUENCE;
          };
      return new RelationArgument(oid, stored.name(), kind, stored.id());
    }
    RelationDescriptor system = SystemTables.find(oid);
    if (system != null) {
      return new RelationArgument(oid, system.name(), Kind.SYSTEM, 0);
    }
    TableDescriptor indexed = DdlDeparser.tableOfIndex(oid, catalog);
    if (indexed != null) {
      String name = DdlDeparser.indexOf(indexed, oid).name();
      return new RelationArgument(oid, name, Kind.OTHER, indexed.id());
    }
    CompositeDescriptor type = CompositeDescriptor.ofRelation((int) oid, catalog);
    return type == null ? null : new RelationArgument(oid, type.name(), Kind.OTHER, type.id());
  }

  /// Resolves an argument, which is an OID or a relation name, to an OID.
  ///
  /// @throws SqlError 3F000 or 42P01 if the name does not resolve; 42501 if the user lacks `USAGE`
  ///   on the schema
  public static long oid(Object argument, SessionContext session) {
    if (argument instanceof Long oid) {
      return oid;
    }
    if (((String) argument).isBlank()) {
      throw new SqlError(SqlState.INVALID_NAME, "invalid name syntax");
    }
    List<String> parts = QuotedName.parts((String) argument);
    if (parts.size() > 3) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "improper relation name (too many dotted names): " + String.join(".", parts));
    }
    Long found = session.services().nameLookup().relationOid((String) argument);
    if (parts.size() > 1) {
      String schema = parts.get(parts.size() - 2);
      session.services().objectAccess().requireUsage(schema, session);
      if (found == null
          && session.services().nameLookup().schemaOid(QuotedName.of(schema)) == null) {
        throw missingSchema(schema);
      }
    }
    if (found == null) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE,
          "relation \"%s\" does not exist".formatted(String.join(".", parts)));
    }
    return found;
  }

  public static SqlError missingSchema(String name) {
    return new SqlError(
        SqlState.INVALID_SCHEMA_NAME, "schema \"%s\" does not exist".formatted(name));
  }

  public SqlError notASequence() {
    return new SqlError(SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a sequence".formatted(name));
  }

  /// Returns the column names by `attnum`, including the system columns.
  public Map<Integer, String> columns(CatalogSnapshot catalog) {
    Map<Integer, String> columns = new HashMap<>();
    switch (kind) {
      case TABLE, VIEW ->
          columns.putAll(
              ((Relation) Objects.requireNonNull(catalog.find(owned))).numberedColumns());
      case SEQUENCE -> columns.putAll(Map.of(1, "last_value", 2, "log_cnt", 3, "is_called"));
      case SYSTEM ->
          Lists.filter(Objects.requireNonNull(SystemTables.find(oid)).columns(), c -> !c.hidden())
              .forEach(column -> columns.put(columns.size() + 1, column.name()));
      case OTHER -> columns.putAll(ObjectDirectory.of(catalog).columns(oid));
    }
    if (kind != Kind.VIEW && kind != Kind.OTHER) {
      for (int i = 0; i < SYSTEM_COLUMNS.size(); i++) {
        columns.put(-1 - i, SYSTEM_COLUMNS.get(i));
      }
    }
    return columns;
  }

  /// Returns whether a non-superuser role has a privilege on a column or on the whole relation.
  public boolean allows(PrivilegeChecker role, Privilege privilege, boolean grantable, int column) {
    return switch (kind) {
      case SYSTEM ->
          privilege == Privilege.SELECT
              && !grantable
              && (SystemTables.isPublic(name)
                  || role.hasPrivilegesOf(PredefinedRole.READ_ALL_DATA));
      case OTHER -> role.owns(owned);
      case TABLE, VIEW, SEQUENCE ->
          grantable
              ? role.mayGrant(privilege, owned, column)
              : isPossible(privilege) && role.hasColumnPrivilege(privilege, owned, column);
    };
  }

  private boolean isPossible(Privilege privilege) {
    return kind != Kind.SEQUENCE
        || privilege == Privilege.SELECT
        || privilege == Privilege.UPDATE
        || privilege == Privilege.USAGE;
  }
}
