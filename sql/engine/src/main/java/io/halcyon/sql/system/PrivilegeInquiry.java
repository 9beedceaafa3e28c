package io.halcyon.sql.system;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.OwnType;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.context.Acting;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.privilege.Authority;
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
record PrivilegeInquiry(CatalogSnapshot catalog, SessionContext session, List<Object> arguments) {
  private static final String GRANT_OPTION = " WITH GRANT OPTION";
  private static final String ADMIN_OPTION = " WITH ADMIN OPTION";

  /// An obsolete privilege that is accepted as an argument but that no role has.
  private static final String RULE = "RULE";

  private static final Set<String> OF_TABLES =
      Set.of("SELECT", "INSERT", "UPDATE", "DELETE", "TRUNCATE", "REFERENCES", "TRIGGER", RULE);
  private static final Set<String> OF_COLUMNS = Set.of("SELECT", "INSERT", "UPDATE", "REFERENCES");
  private static final Set<String> USAGE = Set.of("USAGE");
  private static final Set<String> SUPERUSERS_FUNCTIONS =
      Set.of(
          "pg_reload_conf",
          "pg_stat_reset",
          "pg_stat_reset_single_table_counters",
          "pg_stat_statements_reset");

  /// One item of the privilege list.
  private record Asked(String name, boolean grantable) {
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
    Authority role = role();
    InquiredRelation table = relation(object());
    List<Asked> asked = asked(OF_TABLES);
    return table == null ? null : onRelation(role, asked, table, AclEntry.WHOLE);
  }

  @Nullable Boolean onSequence() {
    Authority role = role();
    List<Asked> asked = asked(Set.of("USAGE", "SELECT", "UPDATE"));
    InquiredRelation sequence = relation(object());
    if (sequence != null && sequence.kind() != InquiredRelation.Kind.SEQUENCE) {
      throw sequence.notASequence();
    }
    return sequence == null ? null : onRelation(role, asked, sequence, AclEntry.WHOLE);
  }

  @Nullable Boolean onAnyColumn() {
    Authority role = role();
    InquiredRelation table = relation(object());
    List<Asked> asked = asked(OF_COLUMNS);
    if (table == null) {
      return null;
    }
    return onRelation(role, asked, table, AclEntry.WHOLE)
        || Lists.any(table.columns(catalog).keySet(), each -> onRelation(role, asked, table, each));
  }

  @Nullable Boolean onColumn() {
    Authority role = arguments.size() == 3 ? own() : named(arguments.getFirst());
    InquiredRelation table = relation(arguments.get(arguments.size() - 3));
    Integer column = table == null ? null : column(table, object());
    List<Asked> asked = asked(OF_COLUMNS);
    return (table == null || column == null) ? null : onRelation(role, asked, table, column);
  }

  private @Nullable Integer column(InquiredRelation table, Object given) {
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
      Authority role, List<Asked> asked, InquiredRelation relation, int column) {
    return any(
        role, asked, each -> relation.allows(role, each.privilege(), each.grantable(), column));
  }

  @Nullable Boolean onSchema() {
    Authority role = role();
    long oid = object() instanceof Long given ? given : schema((String) object());
    List<Asked> asked = asked(Set.of("CREATE", "USAGE"));
    if (catalog.find((int) oid) instanceof SchemaDescriptor schema) {
      return granted(role, asked, schema.id());
    }
    return SystemTexts.schemaName(oid, catalog) == null
        ? null
        : any(role, asked, each -> each.isPlain(Privilege.USAGE));
  }

  private long schema(String name) {
    Long oid = SystemTexts.schemaId(name, catalog);
    if (oid == null) {
      throw InquiredRelation.missingSchema(name);
    }
    return oid;
  }

  @Nullable Boolean onDatabase() {
    Authority role = role();
    long oid =
        object() instanceof Long given ? given : catalog.requireDatabase((String) object()).id();
    List<Asked> asked = asked(Set.of("CREATE", "CONNECT", "TEMPORARY", "TEMP"));
    return catalog.find((int) oid) instanceof DatabaseDescriptor database
        ? granted(role, asked, database.id())
        : null;
  }

  @Nullable Boolean onFunction() {
    Authority role = role();
    long oid = oid(Objects.requireNonNull(Types.find("regprocedure")));
    List<Asked> asked = asked(Set.of("EXECUTE"));
    if (catalog.find((int) oid) instanceof FunctionDescriptor function) {
      return granted(role, asked, function.id());
    }
    ObjectDirectory.Entry builtIn = ObjectDirectory.of(catalog).all(ObjectClass.FUNCTION).get(oid);
    return builtIn == null
        ? null
        : any(
            role,
            asked,
            each -> !each.grantable() && !SUPERUSERS_FUNCTIONS.contains(builtIn.name()));
  }

  /// Every role may use every type; that cannot be revoked.
  @Nullable Boolean onType() {
    Authority role = role();
    long oid = oid(Types.REGTYPE);
    List<Asked> asked = asked(USAGE);
    OwnType own = catalog.definitionOf((int) oid);
    int owned = own == null ? RowTypes.relation((int) oid) : own.id();
    return ObjectDirectory.of(catalog).all(ObjectClass.TYPE).containsKey(oid)
        ? any(role, asked, each -> !each.grantable() || role.owns(owned))
        : null;
  }

  @Nullable Boolean onLanguage() {
    Authority role = role();
    Long oid = listed(ObjectClass.LANGUAGE);
    List<Asked> asked = asked(USAGE);
    return oid == null ? null : any(role, asked, each -> !each.grantable());
  }

  @Nullable Boolean onTablespace() {
    Authority role = role();
    Long oid = listed(ObjectClass.TABLESPACE);
    List<Asked> asked = asked(Set.of("CREATE"));
    if (oid == null) {
      return null;
    }
    return catalog.find(oid.intValue()) instanceof TablespaceDescriptor tablespace
        ? granted(role, asked, tablespace.id())
        : role.isSuperuser();
  }

  /// Privileges on settings cannot be granted.
  boolean onParameter() {
    return any(role(), asked(Set.of("SET", "ALTER SYSTEM")), _ -> false);
  }

  /// Evaluates the function for a kind of object that Halcyon does not have.
  @Nullable Boolean onAbsent(String noun) {
    var _ = role();
    if (object() instanceof String name) {
      throw undefined(noun, name);
    }
    var _ = asked(USAGE);
    return null;
  }

  /// Only superusers have the admin option.
  boolean onRole() {
    Long memberId = arguments.size() == 2 ? null : roleId(arguments.getFirst());
    long groupId = roleId(object());
    Authority member = memberId == null ? own() : named(memberId);
    RoleDescriptor group = roleOf(groupId);
    return any(
        member,
        asked(Set.of("USAGE", "MEMBER"), List.of(GRANT_OPTION, ADMIN_OPTION)),
        each -> {
          if (each.grantable() || group == null) {
            return !each.grantable() && memberId != null && memberId == groupId;
          }
          return each.name().equals("MEMBER") ? member.isMemberOf(group) : member.includes(group);
        });
  }

  private static boolean granted(Authority role, List<Asked> asked, int object) {
    return any(
        role,
        asked,
        each ->
            each.grantable()
                ? role.mayGrant(each.privilege(), object, AclEntry.WHOLE)
                : role.may(each.privilege(), object));
  }

  private static boolean any(Authority role, List<Asked> asked, Predicate<Asked> held) {
    return Lists.any(asked, each -> role.isSuperuser() || held.test(each));
  }

  private List<Asked> asked(Set<String> names) {
    return asked(names, List.of(GRANT_OPTION));
  }

  /// @throws SqlError 22023 if an item is not one of `names`, optionally followed by one of
  ///   `options`
  private List<Asked> asked(Set<String> names, List<String> options) {
    List<Asked> asked = new ArrayList<>();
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
        asked.add(new Asked(name, !option.isEmpty()));
      }
    }
    return asked;
  }

  /// Returns the argument that precedes the privilege list: a name or an OID.
  private Object object() {
    return arguments.get(arguments.size() - 2);
  }

  private @Nullable InquiredRelation relation(Object given) {
    return InquiredRelation.find(InquiredRelation.oid(given, session), catalog);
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

  private Authority role() {
    return arguments.size() == 2 ? own() : named(arguments.getFirst());
  }

  private Authority own() {
    return Authority.of(catalog, session);
  }

  private Authority named(Object role) {
    RoleDescriptor everybody = catalog.everybody();
    RoleDescriptor found = role.equals(everybody.name()) ? null : roleOf(roleId(role));
    return Authority.of(catalog, Objects.requireNonNullElse(found, everybody).name());
  }

  private @Nullable RoleDescriptor roleOf(long oid) {
    return catalog.find((int) oid) instanceof RoleDescriptor role && !Rights.isEverybody(role)
        ? role
        : null;
  }

  private long roleId(Object given) {
    if (given instanceof Long oid) {
      return oid;
    }
    RoleDescriptor role = catalog.role((String) given);
    if (role != null && !Rights.isEverybody(role)) {
      return role.id();
    }
    // Without authentication, a user name that has no role acts as the bootstrap superuser.
    if (given.equals(Acting.of(session).login()) && !session.services().authenticated()) {
      return RoleDescriptor.FIRST.id();
    }
    throw undefined("role", given);
  }

  private static SqlError undefined(String noun, Object name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT, "%s \"%s\" does not exist".formatted(noun, name));
  }
}
