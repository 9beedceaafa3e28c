package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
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

  /// The server's settings that change what an application sees. Halcyon's defaults for the first
  /// two are not PostgreSQL's. The session's own values say nothing, because the driver and the
  /// role override them.
  private static final String SERVER_DEFAULTS =
      """
      select s.name,
        case when s.source = 'command line' then s.reset_val else coalesce(f.setting, s.boot_val) end
      from pg_settings s left join lateral (
        select setting from pg_file_settings
        where lower(name) = lower(s.name) and applied order by seqno desc limit 1) f on true
      where s.name in ('default_transaction_isolation', 'TimeZone')
        or (f.setting is not null and s.name in ('search_path', 'DateStyle', 'IntervalStyle',
          'default_text_search_config', 'bytea_output', 'statement_timeout', 'lock_timeout',
          'idle_in_transaction_session_timeout'))
      """;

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
  static List<SchemaObject> read(Database source, String name, Set<String> existingRoles) {
    List<SchemaObject> objects = new ArrayList<>();
    objects.add(access(source, name));
    String alterDatabase = "ALTER DATABASE " + Sql.name(name);
    for (Fields setting : serverDefaults(source)) {
      objects.add(setting(alterDatabase, "", setting.text(0), setting.text(1)));
    }
    for (Fields row : source.query(SETTINGS)) {
      String role = row.text(0);
      String[] assignment = row.text(2).split("=", 2);
      if (role.isEmpty()) {
        objects.add(setting(alterDatabase, "", assignment[0], assignment[1]));
      } else if (row.flag(1) || !existingRoles.contains(role)) {
        String alter =
            "ALTER ROLE " + Sql.name(role) + (row.flag(1) ? " IN DATABASE " + Sql.name(name) : "");
        objects.add(setting(alter, " of " + role, assignment[0], assignment[1]));
      }
    }
    return objects;
  }

  private static List<Fields> serverDefaults(Database source) {
    List<Fields> defaults = new ArrayList<>();
    source.withoutEffect(() -> {
      // The session's own SET hides where the value came from.
      source.execute("set local default_transaction_isolation to default");
      defaults.addAll(source.query(SERVER_DEFAULTS));
    });
    return defaults;
  }

  private static SchemaObject setting(String alter, String owner, String name, String value) {
    String written = LISTS.contains(name) ? literals(value) : Sql.literal(value);
    return new SchemaObject(
        SchemaObject.SETTING,
        name + owner,
        "%s SET %s = %s".formatted(alter, Sql.name(name).replace(".", "\".\""), written));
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

  private static SchemaObject access(Database source, String name) {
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
    return new SchemaObject("DATABASE", "", name, statements);
  }
}
