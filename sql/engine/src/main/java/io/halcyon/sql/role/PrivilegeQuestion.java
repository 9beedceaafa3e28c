package io.halcyon.sql.role;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.context.SessionServices.Asked;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.privilege.Authority;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Answers `has_table_privilege` and its kin.
///
/// @param own what the session's user may do
/// @param relation finds the OID of a relation by its name; null if there is none
public record PrivilegeQuestion(
    CatalogSnapshot catalog, Authority own, Function<String, @Nullable Long> relation) {
  private static final int PG_AUTHID = 1260;
  private static final int PG_SHADOW = 12_005;
  private static final String GRANTABLE = " WITH GRANT OPTION";

  /// @param role name or OID; null for the session's
  /// @param object name or OID
  /// @param privileges separated by commas: one is enough
  public boolean may(@Nullable Object role, Asked kind, Object object, String privileges) {
    Authority authority = role == null ? own : Authority.of(catalog, role(role).name());
    if (kind == Asked.ROLE) {
      return privileges.toUpperCase(Locale.ROOT).contains("MEMBER")
          ? authority.isMemberOf(role(object))
          : authority.includes(role(object));
    }
    return has(authority, id(kind, object), AclEntry.WHOLE, privileges);
  }

  /// See {@link io.halcyon.sql.context.SessionServices#mayOnColumn}.
  public @Nullable Boolean mayOnColumn(
      @Nullable Object role, Object table, @Nullable Object column, String privileges) {
    Authority authority = role == null ? own : Authority.of(catalog, role(role).name());
    int id = id(Asked.TABLE, table);
    boolean whole = has(authority, id, AclEntry.WHOLE, privileges);
    if (!(catalog.find(id) instanceof Relation found) || found instanceof SequenceDescriptor) {
      return whole;
    }
    Set<Integer> numbers = found.numberedColumns().keySet();
    if (column == null) {
      return whole || Lists.any(numbers, each -> has(authority, id, each, privileges));
    }
    int number = column instanceof Integer given ? given : found.columnNumber(column.toString());
    if (number >= 0 && !numbers.contains(number)) {
      return null;
    }
    return has(authority, id, number, privileges);
  }

  private static boolean has(Authority authority, int id, int column, String privileges) {
    for (String each : privileges.toUpperCase(Locale.ROOT).split(",")) {
      String name = each.strip();
      boolean grantable = name.endsWith(GRANTABLE);
      String plain = grantable ? name.substring(0, name.length() - GRANTABLE.length()) : name;
      if (of(authority, id, column, plain, grantable)) {
        return true;
      }
    }
    return false;
  }

  private static boolean of(
      Authority authority, int object, int column, String privilege, boolean grantable) {
    for (Privilege each : Privilege.values()) {
      if (each.isCalled(privilege)) {
        if (grantable) {
          return authority.mayGrant(each, object, column);
        }
        boolean ofSystem =
            object < CatalogSnapshot.FIRST_USER_ID && object != SchemaDescriptor.PUBLIC.id();
        boolean looks =
            each == Privilege.SELECT || each == Privilege.USAGE || each == Privilege.EXECUTE;
        return (ofSystem && looks && object != PG_AUTHID && object != PG_SHADOW)
            || authority.mayOnColumn(each, object, column);
      }
    }
    throw new SqlError("22023", "unrecognized privilege type: \"%s\"".formatted(privilege));
  }

  private RoleDescriptor role(Object given) {
    if (given instanceof Long oid) {
      if (catalog.find(oid.intValue()) instanceof RoleDescriptor role) {
        return role;
      }
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT, "role with OID %d does not exist".formatted(oid));
    }
    RoleDescriptor role = catalog.role(String.valueOf(given));
    if (role == null) {
      throw new SqlError(SqlState.UNDEFINED_OBJECT, "role \"%s\" does not exist".formatted(given));
    }
    return role;
  }

  private int id(Asked kind, Object object) {
    if (object instanceof Long oid) {
      return oid.intValue();
    }
    String name = String.valueOf(object);
    return switch (kind) {
      case SCHEMA -> {
        SchemaDescriptor schema = catalog.schema(name);
        if (schema != null) {
          yield schema.id();
        }
        if (name.equals("pg_catalog") || name.equals("information_schema")) {
          yield 0;
        }
        throw new SqlError(
            SqlState.INVALID_SCHEMA_NAME, "schema \"%s\" does not exist".formatted(name));
      }
      case TABLE, SEQUENCE -> {
        Long found = relation.apply(name);
        if (found == null) {
          throw new SqlError(
              SqlState.UNDEFINED_TABLE, "relation \"%s\" does not exist".formatted(name));
        }
        yield found.intValue();
      }
      case DATABASE -> catalog.requireDatabase(name).id();
      case FUNCTION -> throw new IllegalArgumentException("a function is given by its OID");
      case ROLE -> 0;
    };
  }
}
