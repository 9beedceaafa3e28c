package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.Database;
import java.util.List;

/// Finds the settings of pgAudit and `pg_cron` that the source has for its whole server. Only those
/// of the database and of roles are copied. Stateless.
final class ExtensionSettingChecks {
  /// Returns the names of those that the database does not set, and that may not have their
  /// default. The server's value is unknown if the migration's role has its own, or may not read
  /// it.
  private static final String QUERY =
      """
      with stored as (
        select setrole, lower(split_part(unnest(setconfig), '=', 1)) as name from pg_db_role_setting
        where setdatabase in (0, (select oid from pg_database where datname = current_database())))
      select name
      from (values ('pgaudit.log', 'none'), ('pgaudit.role', ''), ('pgaudit.log_catalog', 'on'),
        ('pgaudit.log_relation', 'off'), ('pgaudit.log_statement', 'on'), ('pgaudit.log_parameter', 'off'),
        ('pgaudit.log_rows', 'off'), ('cron.timezone', 'gmt'), ('cron.launch_active_jobs', 'on'),
        ('cron.dom_dow_and_logic', 'off'), ('cron.enable_superuser_jobs', 'on')) known (name, usual)
      where name not in (select name from stored where setrole = 0)
        and case
          when name in (select name from stored join pg_roles r on r.oid = setrole where rolname = session_user)
            then true
          when name ~ '^cron' and not pg_has_role('pg_read_all_settings', 'usage')
            then name = 'cron.timezone' and exists (select from pg_extension where extname = 'pg_cron')
          else lower(current_setting(name, true)) not in (usual, '', 'utc') end
      """;

  private ExtensionSettingChecks() {}

  /// Returns errors that the user may accept, and warnings.
  static List<Finding> run(Database source) {
    return source.texts(QUERY).stream().map(ExtensionSettingChecks::finding).toList();
  }

  private static Finding finding(String setting) {
    String object = "the server's " + setting;
    return setting.startsWith("pgaudit.")
        ? Finding.acceptable(
            object,
            "it is not copied, so Halcyon may audit less",
            "Give the source's database the same value with ALTER DATABASE … SET")
        : Finding.warning(
            object,
            "it is not copied, so jobs may run at other times",
            "Before you activate jobs, set it in Halcyon with ALTER DATABASE … SET, or adapt them.");
  }
}
