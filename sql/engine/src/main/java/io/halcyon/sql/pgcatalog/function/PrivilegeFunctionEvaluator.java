package io.halcyon.sql.pgcatalog.function;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.BuiltInObject;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionRoles;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.ObjectClass;
import io.halcyon.sql.pgcatalog.ObjectDirectory;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.pgcatalog.schema.RelationArgument;
import io.halcyon.sql.text.CheckedNames;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Evaluates one call of `has_table_privilege` or a related function.
///
/// An unknown name is an error. An unknown object OID yields NULL, because a query may encounter an
/// object that has just been dropped. An unknown role OID has the privileges of `PUBLIC`. Arguments
/// are checked in PostgreSQL's order, which is from left to right except for sequences.
///
/// @param arguments an optional role, the object, an optional column, and the list of privileges
record PrivilegeFunctionEvaluator(
    CatalogSnapshot catalog, SessionContext session, List<Object> arguments) {
  private static final String GRANT_OPTION = " WITH GRANT OPTION";
  private static final String ADMIN_OPTION = " WITH ADMIN OPTION";

  /// An obsolete privilege that is accepted as an argument but that no role has.
  private static final String RULE = "RULE";

  private static final Set<String> OF_TABLES =
      Set.of("SELECT", "INSERT", "UPDATE", "DELETE", "TRUNCATE", "REFERENCES", "TRIGGER", RULE);
  private static final Set<String> OF_COLUMNS = Set.of("SELECT", "INSERT", "UPDATE", "REFERENCES");
  private static final Set<String> USAGE = Set.of("USAGE");

  /// One item of the privilege list.
  private record RequestedPrivilege(String name, boolean grantable) {
    Privilege privilege() {
      return name.equals("TEMP") ? Privilege.TEMPORARY : Privilege.valueOf(name);
    }

    /// Returns whether this is the privilege that `PUBLIC` has on a built-in object, without the
    /// grant option.
    boolean isPlain(Privilege ofEverybody) {
      return !grantable && privilege() == ofEverybody;
    }
  }

  @Nullable Boolean onTable() {
    PrivilegeChecker role = role();
    RelationArgument table = relation(object());
    List<RequestedPrivilege> requested = requestedPrivileges(OF_TABLES);
    return table == null ? null : onRelation(role, requested, table, AclEntry.WHOLE);
  }

  @Nullable Boolean onSequence() {
    PrivilegeChecker role = role();
    List<RequestedPrivilege> requested = requestedPrivileges(Set.of("USAGE", "SELECT", "UPDATE"));
    RelationArgument sequence = relation(object());
    if (sequence != null && sequence.kind() != RelationArgument.Kind.SEQUENCE) {
      throw sequence.notASequence();
    }
    return sequence == null ? null : onRelation(role, requested, sequence, AclEntry.WHOLE);
  }

  @Nullable Boolean onAnyColumn() {
    PrivilegeChecker role = role();
    RelationArgument table = relation(object());
    List<RequestedPrivilege> requested = requestedPrivileges(OF_COLUMNS);
    if (table == null) {
      return null;
    }
    return onRelation(role, requested, table, AclEntry.WHOLE)
        || Lists.any(
            table.columns(catalog).keySet(), each -> onRelation(role, requested, table, each));
  }

  @Nullable Boolean onColumn() {
    PrivilegeChecker role = arguments.size() == 3 ? currentUser() : named(arguments.getFirst());
    RelationArgument table = relation(arguments.get(arguments.size() - 3));
    Integer column = table == null ? null : column(table, object());
    List<RequestedPrivilege> requested = requestedPrivileges(OF_COLUMNS);
    return (table == null || column == null) ? null : onRelation(role, requested, table, column);
  }

  private @Nullable Integer column(RelationArgument table, Object given) {
    Map<Integer, String> columns = table.columns(catalog);
    if (given instanceof Integer number) {
      return columns.containsKey(number) ? number : null;
    }
    return columns.entrySet().stream()
        .filter(each -> each.getValue().equals(given))
        .map(Map.Entry::getKey)
        .max(Integer::compare)
        .orElseThrow(() ->
            new SqlError(
                SqlState.UNDEFINED_COLUMN,
                "column \"%s\" of relation \"%s\" does not exist".formatted(given, table.name())));
  }

  private static boolean onRelation(
      PrivilegeChecker role,
      List<RequestedPrivilege> requested,
      RelationArgument relation,
      int column) {
    return any(
        role, requested, each -> relation.allows(role, each.privilege(), each.grantable(), column));
  }

  @Nullable Boolean onSchema() {
    PrivilegeChecker role = role();
    long oid = object() instanceof Long given ? given : schema((String) object());
    List<RequestedPrivilege> requested = requestedPrivileges(Set.of("CREATE", "USAGE"));
    if (catalog.find((int) oid) instanceof SchemaDescriptor schema) {
      return granted(role, requested, schema.id());
    }
    return DdlDeparser.schemaName(oid, catalog) == null
        ? null
        : any(role, requested, each -> each.isPlain(Privilege.USAGE));
  }

  private long schema(String name) {
    Long oid = DdlDeparser.schemaId(name, catalog);
    if (oid == null) {
      throw RelationArgument.missingSchema(name);
    }
    return oid;
  }

  @Nullable Boolean onDatabase() {
    PrivilegeChecker role = role();
    long oid =
        object() instanceof Long given ? given : catalog.requireDatabase((String) object()).id();
    List<RequestedPrivilege> requested =
        requestedPrivileges(Set.of("CREATE", "CONNECT", "TEMPORARY", "TEMP"));
    return catalog.find((int) oid) instanceof DatabaseDescriptor database
        ? granted(role, requested, database.id())
        : null;
  }

  @Nullable Boolean onFunction() {
    PrivilegeChecker role = role();
    long oid = oid(Objects.requireNonNull(Types.find("regprocedure")));
    List<RequestedPrivilege> requested = requestedPrivileges(Set.of("EXECUTE"));
    if (catalog.find((int) oid) instanceof FunctionDescriptor function) {
      return granted(role, requested, function.id());
    }
    ObjectDirectory.Entry builtIn = ObjectDirectory.of(catalog).all(ObjectClass.FUNCTION).get(oid);
    return builtIn == null
        ? null
        : granted(role, requested, BuiltInObject.ofFunction((int) oid, builtIn.name()));
  }

  @Nullable Boolean onType() {
    PrivilegeChecker role = role();
    long oid = oid(Types.REGTYPE);
    List<RequestedPrivilege> requested = requestedPrivileges(USAGE);
    if (!ObjectDirectory.of(catalog).all(ObjectClass.TYPE).containsKey(oid)) {
      return null;
    }
    Descriptor definer = catalog.definerOf((int) oid);
    return definer == null
        ? granted(role, requested, BuiltInObject.ofType((int) oid))
        : granted(role, requested, definer.id());
  }

  @Nullable Boolean onLanguage() {
    PrivilegeChecker role = role();
    Long oid = listed(ObjectClass.LANGUAGE);
    List<RequestedPrivilege> requested = requestedPrivileges(USAGE);
    return oid == null ? null : any(role, requested, each -> !each.grantable());
  }

  @Nullable Boolean onTablespace() {
    PrivilegeChecker role = role();
    Long oid = listed(ObjectClass.TABLESPACE);
    List<RequestedPrivilege> requested = requestedPrivileges(Set.of("CREATE"));
    if (oid == null) {
      return null;
    }
    return catalog.find(oid.intValue()) instanceof TablespaceDescriptor tablespace
        ? granted(role, requested, tablespace.id())
        : role.isSuperuser();
  }

  /// Privileges on settings cannot be granted.
  boolean onParameter() {
    return any(role(), requestedPrivileges(Set.of("SET", "ALTER SYSTEM")), _ -> false);
  }

  /// Evaluates the function for a kind of object that Halcyon does not have.
  @Nullable Boolean onAbsent(String noun) {
    var _ = role();
    if (object() instanceof String name) {
      throw undefined(noun, name);
    }
    var _ = requestedPrivileges(USAGE);
    return null;
  }

  boolean onRole() {
    Long memberId = arguments.size() == 2 ? null : roleId(arguments.getFirst());
    long groupId = roleId(object());
    PrivilegeChecker member = memberId == null ? currentUser() : named(memberId);
    RoleDescriptor group = roleOf(groupId);
    return any(
        member,
        requestedPrivileges(Set.of("USAGE", "MEMBER"), List.of(GRANT_OPTION, ADMIN_OPTION)),
        each -> {
          if (group == null) {
            return !each.grantable() && memberId != null && memberId == groupId;
          }
          if (each.grantable()) {
            return member.administers(group);
          }
          return each.name().equals("MEMBER")
              ? member.isMemberOf(group)
              : member.hasPrivilegesOf(group);
        });
  }

  private static boolean granted(
      PrivilegeChecker role, List<RequestedPrivilege> requested, int object) {
    return any(
        role,
        requested,
        each ->
            each.grantable()
                ? role.mayGrant(each.privilege(), object, AclEntry.WHOLE)
                : role.hasPrivilege(each.privilege(), object));
  }

  private boolean granted(
      PrivilegeChecker role, List<RequestedPrivilege> requested, BuiltInObject object) {
    return any(
        role,
        requested,
        each ->
            each.grantable()
                ? role.mayGrant(object.privilege(), catalog.database().id(), object.oid())
                : role.hasPrivilege(object));
  }

  private static boolean any(
      PrivilegeChecker role,
      List<RequestedPrivilege> requested,
      Predicate<RequestedPrivilege> held) {
    return Lists.any(requested, each -> role.isSuperuser() || held.test(each));
  }

  private List<RequestedPrivilege> requestedPrivileges(Set<String> names) {
    return requestedPrivileges(names, List.of(GRANT_OPTION));
  }

  /// @throws SqlError 22023 if an item is not one of `names`, optionally followed by one of
  ///   `options`
  private List<RequestedPrivilege> requestedPrivileges(Set<String> names, List<String> options) {
    List<RequestedPrivilege> requested = new ArrayList<>();
    for (String item : ((String) arguments.getLast()).split(",", -1)) {
      String words = item.strip().toUpperCase(Locale.ROOT);
      String option = options.stream().filter(words::endsWith).findAny().orElse("");
      String name = words.substring(0, words.length() - option.length());
      if (!names.contains(name)) {
        throw new SqlError(
            SqlState.INVALID_PARAMETER_VALUE,
            "unrecognized privilege type: \"%s\"".formatted(item.strip()));
      }
      if (!name.equals(RULE)) {
        requested.add(new RequestedPrivilege(name, !option.isEmpty()));
      }
    }
    return requested;
  }

  /// Returns the argument that precedes the privilege list: a name or an OID.
  private Object object() {
    return arguments.get(arguments.size() - 2);
  }

  private @Nullable RelationArgument relation(Object given) {
    return RelationArgument.find(RelationArgument.oid(given, session), catalog);
  }

  private long oid(SqlType ofNames) {
    return (Long)
        (object() instanceof String name
            ? CheckedNames.read(ofNames, -1, name, session)
            : object());
  }

  /// Returns null for an unknown OID.
  private @Nullable Long listed(ObjectClass kind) {
    Map<Long, ObjectDirectory.Entry> all = ObjectDirectory.of(catalog).all(kind);
    if (object() instanceof Long oid) {
      return all.containsKey(oid) ? oid : null;
    }
    return all.entrySet().stream()
        .filter(each -> each.getValue().name().equals(object()))
        .map(Map.Entry::getKey)
        .findAny()
        .orElseThrow(() -> undefined(kind.noun(), object()));
  }

  private PrivilegeChecker role() {
    return arguments.size() == 2 ? currentUser() : named(arguments.getFirst());
  }

  private PrivilegeChecker currentUser() {
    return PrivilegeChecker.of(catalog, session);
  }

  private PrivilegeChecker named(Object role) {
    RoleDescriptor everybody = catalog.publicRole();
    RoleDescriptor found = role.equals(everybody.name()) ? null : roleOf(roleId(role));
    return PrivilegeChecker.of(catalog, Objects.requireNonNullElse(found, everybody).name());
  }

  private @Nullable RoleDescriptor roleOf(long oid) {
    return catalog.find((int) oid) instanceof RoleDescriptor role && !AclColumns.isPublic(role)
        ? role
        : null;
  }

  private long roleId(Object given) {
    if (given instanceof Long oid) {
      return oid;
    }
    RoleDescriptor role = catalog.role((String) given);
    if (role != null && !AclColumns.isPublic(role)) {
      return role.id();
    }
    // Without authentication, a user name that has no role acts as the bootstrap superuser.
    if (given.equals(SecurityContext.of(session).login()) && SessionRoles.isTrustedName(session)) {
      return RoleDescriptor.FIRST.id();
    }
    throw undefined("role", given);
  }

  private static SqlError undefined(String noun, Object name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT, "%s \"%s\" does not exist".formatted(noun, name));
  }
}
