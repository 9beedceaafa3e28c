package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Sql;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The statements that copy the source database's owner, privileges and settings. Stateless.
final class DatabaseProperties {
  /// Their stored values are lists of names.
  private static final Set<String> LISTS =
      Set.of(
          "search_path",
          "temp_tablespaces",
          "local_preload_libraries",
          "session_preload_libraries");

  private static final Pattern LISTED = Pattern.compile("\"((?:[^\"]|\"\")*+)\"|[^,\\s]+");

  private static final Pattern OUTPUT_STYLE =
      Pattern.compile("(?i)\\b(SQL|Postgres\\w*|German)\\b");
  private static final Pattern FIELD_ORDER =
      Pattern.compile("(?i)\\b(YMD|DMY|MDY|US|(Non)?Euro\\w*)\\b");

  private static final String SETTINGS =
      """
      select r.rolname, s.setdatabase <> 0, unnest(s.setconfig)
      from pg_db_role_setting s left join pg_roles r on r.oid = s.setrole
      where s.setdatabase in (0, (select oid from pg_database where datname = current_database()))
      order by s.setdatabase, s.setrole
      """;
  private static final String PRIVILEGES =
      """
      select r.rolname, a.privilege_type, a.is_grantable
      from pg_database d, aclexplode(d.datacl) a left join pg_roles r on r.oid = a.grantee
      where d.datname = current_database() and a.grantee <> d.datdba
      """;

  private DatabaseProperties() {}

  /// @param existingRoles their settings are copied only where they concern this database
  static List<SchemaObject> settings(
      Database source, String name, Set<String> existingRoles, ServerDefaults defaults) {
    List<SchemaObject> objects = new ArrayList<>();
    // The driver sets only the output style, so its session has the server's order.
    String order = source.row("show datestyle").text(0).replaceFirst(".*, ", "");
    String alterDatabase = "ALTER DATABASE " + Sql.name(name);
    Map<String, String> ofDatabase = new LinkedHashMap<>(defaults.values());
    for (Fields row : source.query(SETTINGS)) {
      String role = row.text(0);
      String[] assignment = row.text(2).split("=", 2);
      if (role.isEmpty()) {
        ofDatabase.put(assignment[0], assignment[1]);
      } else if (row.flag(1) || !existingRoles.contains(role)) {
        String alter =
            "ALTER ROLE " + Sql.name(role) + (row.flag(1) ? " IN DATABASE " + Sql.name(name) : "");
        objects.addAll(setting(alter, " of " + role, assignment[0], assignment[1], order));
      }
    }
    ofDatabase.forEach(
        (key, value) -> objects.addAll(setting(alterDatabase, "", key, value, order)));
    return objects;
  }

  /// Makes two objects of a `DateStyle`, so that the order of day and month stays if the user gives
  /// up an output style.
  ///
  /// @param serverOrder applies to a `DateStyle` that names no order
  static List<SchemaObject> setting(
      String alter, String owner, String name, String value, String serverOrder) {
    if (!name.equals("DateStyle")) {
      return List.of(setting(alter, name + owner, name, value));
    }
    Matcher style = OUTPUT_STYLE.matcher(value);
    Matcher named = FIELD_ORDER.matcher(value);
    String output = style.find() ? style.group() : "ISO";
    String order =
        named.find() ? named.group() : output.equalsIgnoreCase("German") ? "DMY" : serverOrder;
    SchemaObject input = setting(alter, name + owner, name, "ISO, " + order);
    return output.equals("ISO")
        ? List.of(input)
        : List.of(input, setting(alter, "date output style" + owner, name, output + ", " + order));
  }

  private static SchemaObject setting(String alter, String label, String name, String value) {
    String written = LISTS.contains(name) ? literals(value) : Sql.literal(value);
    return new SchemaObject(
        ServerDefaults.changesValues(name) ? SchemaObject.VALUE_SETTING : SchemaObject.SETTING,
        label,
        "%s SET %s = %s".formatted(alter, Sql.name(name).replace(".", "\".\""), written));
  }

  /// Returns whether two settings are lists of the same names, however those are quoted.
  static boolean areEqualLists(Definition left, Definition right) {
    return LISTS.contains(left.label().split(" ", 2)[0])
        && literals(left.text()).equals(literals(right.text()));
  }

  /// Quotes each name of a list, since any role can store any text as its search path.
  private static String literals(String list) {
    List<String> names =
        LISTED
            .matcher(list)
            .results()
            .map(name ->
                name.group(1) == null
                    ? name.group().toLowerCase(Locale.ROOT)
                    : name.group(1).replace("\"\"", "\""))
            .map(Sql::literal)
            .toList();
    return names.isEmpty() ? "''" : String.join(", ", names);
  }

  /// A dump omits what the source's version gives the schema `public` by default. Up to version 14,
  /// it belongs to the first superuser, and every role may create objects in it.
  static List<SchemaObject> publicSchema(Database source) {
    List<String> statements = new ArrayList<>();
    for (Fields schema :
        source.query(
            "select pg_get_userbyid(nspowner), has_schema_privilege('public', oid, 'create')"
                + " from pg_namespace where nspname = 'public'")) {
      if (!schema.text(0).equals("pg_database_owner")) {
        statements.add("ALTER SCHEMA public OWNER TO " + Sql.name(schema.text(0)));
      }
      if (schema.flag(1)) {
        statements.add("GRANT CREATE ON SCHEMA public TO PUBLIC");
      }
    }
    return statements.isEmpty()
        ? List.of()
        : List.of(new SchemaObject("SCHEMA", "", "public", "", statements));
  }

  static SchemaObject access(Database source, String name) {
    String database = "DATABASE " + Sql.name(name);
    Fields own =
        source.row(
            "select pg_get_userbyid(datdba), datacl is not null from pg_database"
                + " where datname = current_database()");
    List<String> statements = new ArrayList<>();
    statements.add("ALTER %s OWNER TO %s".formatted(database, Sql.name(own.text(0))));
    if (own.flag(1)) {
      statements.add("REVOKE ALL ON %s FROM PUBLIC".formatted(database));
      for (Fields grant : source.query(PRIVILEGES)) {
        statements.add(
            "GRANT %s ON %s TO %s%s"
                .formatted(
                    grant.text(1),
                    database,
                    grant.text(0).isEmpty() ? "PUBLIC" : Sql.name(grant.text(0)),
                    grant.flag(2) ? " WITH GRANT OPTION" : ""));
      }
    }
    return new SchemaObject("DATABASE", "", name, "", statements);
  }
}
