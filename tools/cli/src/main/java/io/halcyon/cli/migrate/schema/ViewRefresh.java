package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Sql;

/// Computes a materialized view of the copy. Stateless.
public final class ViewRefresh {
  public static final String KIND = "MATERIALIZED VIEW DATA";

  private ViewRefresh() {}

  /// Returns the query that sets the search path with which the owner of a view begins its
  /// sessions.
  private static String ownersPath(String view) {
    return """
    select set_config('search_path', coalesce((
      select substr(setting, length('search_path=') + 1)
      from pg_db_role_setting, unnest(setconfig) setting
      where setting like 'search\\_path=%%'
        and setdatabase in (0, (select oid from pg_database where datname = current_database()))
        and setrole in (0, (select relowner from pg_class c join pg_namespace n on n.oid = relnamespace
                            where nspname || '.' || relname = %s))
      order by setrole = 0, setdatabase = 0 limit 1), '"$user", public'), false)
    """
        .formatted(Sql.literal(view));
  }

  /// Runs the statement as the view's owner would, since the functions that the view calls may need
  /// a search path. After a failure, the caller must roll back or close the session.
  public static void run(Database target, String view, String statement) {
    target.execute(ownersPath(view));
    target.execute(statement);
    target.execute("set search_path = ''");
  }
}
