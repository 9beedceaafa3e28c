package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Sql;
import java.util.Map;
import java.util.TreeMap;

/// Computes a materialized view on either side. Stateless.
public final class ViewRefresh {
  public static final String KIND = "MATERIALIZED VIEW DATA";

  private ViewRefresh() {}

  /// Returns the query for the assignments with which the owner of a view begins its sessions.
  /// Later rows override earlier ones.
  private static String ownersSettings(String view) {
    return """
    select unnest(setconfig) from pg_db_role_setting
    where setdatabase in (0, (select oid from pg_database where datname = current_database()))
      and setrole in (0, (select relowner from pg_class c join pg_namespace n on n.oid = relnamespace
                          where nspname || '.' || relname = %s))
    order by setrole <> 0, setdatabase <> 0
    """
        .formatted(Sql.literal(view));
  }

  /// Runs the statement as the view's owner would, since its query may depend on the search path,
  /// the time zone or a custom setting. After a failure, the caller must roll back or close the
  /// session.
  ///
  /// @param target has the owner's settings, including those from PostgreSQL's configuration files
  /// @param session of the side whose view is refreshed
  public static void run(Database target, Database session, String view, String statement) {
    Map<String, String> owners = new TreeMap<>(Map.of("search_path", "\"$user\", public"));
    for (String setting : target.texts(ownersSettings(view))) {
      String[] assignment = setting.split("=", 2);
      if (decidesResults(assignment[0])) {
        owners.put(assignment[0], assignment[1]);
      }
    }
    Map<String, String> before = new TreeMap<>();
    for (String name : owners.keySet()) {
      before.put(
          name,
          session.row("select current_setting(%s, true)".formatted(Sql.literal(name))).text(0));
    }
    set(session, owners);
    session.execute(statement);
    set(session, before);
  }

  private static boolean decidesResults(String name) {
    return name.equals("search_path")
        || ServerDefaults.changesValues(name)
        || (name.contains(".") && !name.startsWith("halcyon."));
  }

  private static void set(Database session, Map<String, String> settings) {
    settings.forEach((name, value) ->
        session.execute(
            "select set_config(%s, %s, false)".formatted(Sql.literal(name), Sql.literal(value))));
  }
}
