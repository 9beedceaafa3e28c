package io.halcyon.sql.role;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.session.SessionServices.Asked;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Answers `has_table_privilege` and its kin.
///
/// @param own what the session's user may do
/// @param relation finds the OID of a relation by its name; null if there is none
public record PrivilegeQuestion(
    CatalogSnapshot catalog, Authority own, Function<String, @Nullable Long> relation) {
  private static final int PG_AUTHID = 1260;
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
    int id = id(kind, object);
    for (String each : privileges.toUpperCase(Locale.ROOT).split(",")) {
      String name = each.strip();
      boolean grantable = name.endsWith(GRANTABLE);
      String plain = grantable ? name.substring(0, name.length() - GRANTABLE.length()) : name;
      boolean has = of(authority, id, plain);
      if (grantable ? authority.owns(id) : has) {
        return true;
      }
    }
    return false;
  }

  private static boolean of(Authority authority, int object, String privilege) {
    for (Privilege each : Privilege.values()) {
      if (each.isCalled(privilege)) {
        boolean ofSystem =
            object < CatalogSnapshot.FIRST_USER_ID && object != SchemaDescriptor.PUBLIC.id();
        boolean looks =
            each == Privilege.SELECT || each == Privilege.USAGE || each == Privilege.EXECUTE;
        return (ofSystem && looks && object != PG_AUTHID) || authority.may(each, object);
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
