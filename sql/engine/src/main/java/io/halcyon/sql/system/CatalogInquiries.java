package io.halcyon.sql.system;

import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.OwnType;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.function.CatalogInquiry;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.privilege.Authority;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Answers each {@link CatalogInquiry}. Serves one call.
public record CatalogInquiries(CatalogView reader, SessionContext session) {
  /// For each property of access methods, those that have it.
  private static final Map<String, String> METHOD_PROPERTIES =
      Map.of(
          "can_order",
          "btree",
          "can_unique",
          "btree",
          "can_multi_col",
          "btree|gin|gist",
          "can_exclude",
          "btree|gist",
          "can_include",
          "btree|gist");

  /// For each property of indexes, the access methods that give it.
  private static final Map<String, String> INDEX_PROPERTIES =
      Map.of(
          "clusterable",
          "",
          "index_scan",
          "(?!gin).*",
          "bitmap_scan",
          "btree|gin|gist",
          "backward_scan",
          "btree");

  private static final String GRANTABLE = " WITH GRANT OPTION";

  /// @param arguments none is NULL: the functions are strict
  public @Nullable Object answer(CatalogInquiry inquiry, List<Object> arguments) {
    long oid = !arguments.isEmpty() && arguments.getFirst() instanceof Long first ? first : 0;
    return switch (inquiry) {
      case DESCRIBE_OBJECT ->
          oid == 0 ? null : new ObjectDescriptions(reader, session).describe(address(arguments));
      case IDENTIFY_OBJECT -> new ObjectDescriptions(reader, session).identify(address(arguments));
      case ARGUMENT_DEFAULT -> argumentDefault(oid, (Integer) arguments.get(1));
      case RULE_DEFINITION -> rule(oid);
      case INDEX_PROPERTY ->
          index(oid)
              .map(index -> has(INDEX_PROPERTIES, SystemTexts.method(index), arguments))
              .orElse(null);
      case INDEX_POSITION ->
          index(oid).map(index -> position(index, (Integer) arguments.get(1))).orElse(null);
      case METHOD_PROPERTY -> methodProperty(oid, arguments);
      case REPLICA_IDENTITY ->
          catalog().find((int) oid) instanceof TableDescriptor table && table.hasPrimaryKey()
              ? (Object) (long) table.primary().id()
              : null;
      case TEMPORARY_SCHEMA -> PgServer.schemaId(SchemaDescriptor.TEMPORARY.name(), catalog());
      case TYPE_PRIVILEGE -> typePrivilege(arguments);
      case LANGUAGE_PRIVILEGE ->
          exists(ObjectClass.LANGUAGE, object(arguments))
              ? privilege(arguments, "USAGE", true, 0)
              : null;
      case TABLESPACE_PRIVILEGE ->
          exists(ObjectClass.TABLESPACE, object(arguments)) ? tablespacePrivilege(arguments) : null;
      case SERVER_PRIVILEGE -> absent("server", object(arguments));
      case WRAPPER_PRIVILEGE -> absent("foreign-data wrapper", object(arguments));
      case SETTINGS -> rows("pg_settings");
      case STATEMENTS ->
          PgStatStatements.view((Boolean) arguments.getFirst()).rows(catalog(), session);
      case CURSORS -> rows("pg_cursors");
      case PREPARED_STATEMENTS -> rows("pg_prepared_statements");
      case ZONE_NAMES -> rows("pg_timezone_names");
      case ZONE_ABBREVIATIONS -> rows("pg_timezone_abbrevs");
    };
  }

  private CatalogSnapshot catalog() {
    return reader.snapshot();
  }

  private List<@Nullable Object[]> rows(String table) {
    return SystemTables.named(table).rows(catalog(), session);
  }

  private static ObjectAddress address(List<Object> arguments) {
    return new ObjectAddress(
        ObjectClass.of((Long) arguments.get(0)),
        (Long) arguments.get(1),
        (Integer) arguments.get(2));
  }

  private @Nullable String argumentDefault(long oid, int number) {
    if (!(catalog().find((int) oid) instanceof FunctionDescriptor function)
        || number < 1
        || number > function.parameters().size()) {
      return null;
    }
    FunctionDescriptor.Parameter parameter = function.parameters().get(number - 1);
    return DefaultTexts.of(
        parameter.defaultText(), catalog().type(parameter.type()), reader.searchPath(), catalog());
  }

  private @Nullable String rule(long oid) {
    return catalog().find((int) (oid - PgDependencies.RULES_FROM)) instanceof Relation view
            && view.query() != null
        ? "CREATE RULE \"_RETURN\" AS\n    ON SELECT TO %s DO INSTEAD %s"
            .formatted(
                QuotedName.joined(List.of(catalog().schemaName(view.schema()), view.name())),
                ViewText.of(view, catalog(), session))
        : null;
  }

  private Optional<IndexDescriptor> index(long oid) {
    return Optional.ofNullable(SystemTexts.tableOfIndex(oid, catalog()))
        .map(table -> SystemTexts.indexOf(table, oid));
  }

  private static @Nullable Integer position(IndexDescriptor index, int column) {
    int place =
        Stream.concat(index.writtenColumns().stream(), index.include().stream())
            .toList()
            .indexOf(column);
    return place < 0 ? null : place + 1;
  }

  private @Nullable Boolean methodProperty(long oid, List<Object> arguments) {
    ObjectDirectory.Entry method =
        ObjectDirectory.of(catalog()).all(ObjectClass.ACCESS_METHOD).get(oid);
    return (method == null || method.name().equals("heap"))
        ? null
        : has(METHOD_PROPERTIES, method.name(), arguments);
  }

  private static @Nullable Boolean has(
      Map<String, String> properties, String method, List<Object> arguments) {
    String methods = properties.get(((String) arguments.getLast()).toLowerCase(Locale.ROOT));
    return methods == null ? null : method.matches(methods);
  }

  /// Returns the name or OID that a privilege inquiry is about.
  private static Object object(List<Object> arguments) {
    return arguments.get(arguments.size() - 2);
  }

  private boolean exists(ObjectClass kind, Object object) {
    Map<Long, ObjectDirectory.Entry> all = ObjectDirectory.of(catalog()).all(kind);
    if (object instanceof Long oid) {
      return all.containsKey(oid);
    }
    if (all.values().stream().noneMatch(each -> each.name().equals(object))) {
      throw undefined(kind.noun(), object);
    }
    return true;
  }

  /// An unknown name is an error, and an unknown OID gives NULL.
  private static @Nullable Object absent(String noun, Object object) {
    if (object instanceof String) {
      throw undefined(noun, object);
    }
    return null;
  }

  private static SqlError undefined(String noun, Object name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT, "%s \"%s\" does not exist".formatted(noun, name));
  }

  private @Nullable Boolean typePrivilege(List<Object> arguments) {
    long oid =
        (Long)
            (object(arguments) instanceof String name
                ? TextFormats.read(Types.REGTYPE, -1, name, session)
                : object(arguments));
    OwnType own = catalog().definitionOf((int) oid);
    return exists(ObjectClass.TYPE, oid)
        ? privilege(arguments, "USAGE", true, own == null ? RowTypes.relation((int) oid) : own.id())
        : null;
  }

  private boolean tablespacePrivilege(List<Object> arguments) {
    Descriptor found =
        object(arguments) instanceof Long oid
            ? catalog().find(oid.intValue())
            : catalog().tablespaces().named((String) object(arguments));
    boolean superuser = privilege(arguments, "CREATE", false, 0);
    if (superuser || found == null) {
      return superuser;
    }
    Authority user = user(arguments);
    return user.mayGrant(RoleDescriptor.Privilege.CREATE, found.id(), AclEntry.WHOLE)
        || privilege(arguments, "CREATE", user.may(RoleDescriptor.Privilege.CREATE, found.id()), 0);
  }

  /// Answers for a kind of object that has one privilege, which cannot be granted or revoked.
  ///
  /// @param object the id by which its owner is known; 0 for a built-in one
  private boolean privilege(List<Object> arguments, String only, boolean ofPublic, int object) {
    Authority user = user(arguments);
    boolean held = user.isSuperuser() || (object != 0 && user.owns(object));
    for (String asked : ((String) arguments.getLast()).split(",", -1)) {
      boolean plain = asked.strip().equalsIgnoreCase(only);
      if (!plain && !asked.strip().equalsIgnoreCase(only + GRANTABLE)) {
        throw new SqlError(
            SqlState.INVALID_PARAMETER_VALUE,
            "unrecognized privilege type: \"%s\"".formatted(asked.strip()));
      }
      held |= plain && ofPublic;
    }
    return held;
  }

  private Authority user(List<Object> arguments) {
    return arguments.size() == 2
        ? Authority.of(catalog(), session)
        : authority(arguments.getFirst());
  }

  private Authority authority(Object role) {
    if (role.equals(session.user())) {
      return Authority.of(catalog(), session);
    }
    Descriptor found =
        role instanceof Long oid ? catalog().find(oid.intValue()) : catalog().role((String) role);
    if (!(found instanceof RoleDescriptor)) {
      throw undefined("role", role);
    }
    return Authority.of(catalog(), found.name());
  }
}
