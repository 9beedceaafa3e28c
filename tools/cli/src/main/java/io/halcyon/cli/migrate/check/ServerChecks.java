package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Table;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Checks the settings of the source, and its objects other than tables. Stateless.
final class ServerChecks {
  /// Each query returns the names of the objects that have the problem, each with the label or
  /// schema whose exclusion removes the problem.
  private record Rule(boolean blocking, String query, String problem, String remedy) {}

  private static final List<Rule> RULES =
      List.of(
          new Rule(
              true,
              "select 'wal_level' where current_setting('wal_level') <> 'logical'",
              "it is not logical",
              "Run ALTER SYSTEM SET wal_level = logical, and restart PostgreSQL."),
          new Rule(
              true,
              "select 'source' where pg_is_in_recovery()",
              "it is a standby",
              "Name the primary in --source."),
          new Rule(
              true,
              "select 'max_replication_slots' from pg_replication_slots"
                  + " having count(*) + 2 > current_setting('max_replication_slots')::int",
              "fewer than two replication slots are free",
              "Drop unused slots, or raise the setting and restart PostgreSQL."),
          new Rule(
              true,
              "select 'max_wal_senders' from pg_stat_replication"
                  + " having count(*) + 2 > current_setting('max_wal_senders')::int",
              "fewer than two WAL senders are free",
              "Raise the setting and restart PostgreSQL."),
          new Rule(
              true,
              "select 'max_logical_replication_workers' from pg_stat_subscription having"
                  + " count(pid) >= current_setting('max_logical_replication_workers')::int",
              "no worker is free for the stream back",
              "Raise the setting and restart PostgreSQL."),
          new Rule(
              true,
              "select name from pg_settings where name = 'max_active_replication_origins'"
                  + " and setting = '0'",
              "the stream back needs a replication origin",
              "Raise the setting and restart PostgreSQL."),
          new Rule(
              true,
              "select 'large objects', 'large objects' where exists (select from pg_largeobject_metadata)",
              "Halcyon has no large objects",
              "Move them into bytea columns, or leave them out with --exclude 'large objects'."),
          new Rule(
              true,
              """
              select n.nspname || '.' || c.relname || ' ' || t.tgname, n.nspname || '.' || c.relname
              from pg_trigger t join pg_class c on c.oid = t.tgrelid
                join pg_namespace n on n.oid = c.relnamespace
              where t.tgenabled in ('A', 'R') and t.tgname <> 'halcyon_migration_fence'
                and not exists (select from pg_trigger p
                                where p.oid = t.tgparentid and p.tgenabled = t.tgenabled)
              """,
              "the trigger also fires on replicated changes, so the stream back would repeat its writes",
              "Make it an ordinary one with ALTER TABLE … ENABLE TRIGGER."),
          new Rule(
              false,
              """
              select distinct 'role ' || coalesce(r.rolname, 'public')
              from pg_class c, aclexplode(c.relacl) a left join pg_roles r on r.oid = a.grantee
              where a.privilege_type = 'MAINTAIN' and a.grantee <> c.relowner
              """,
              "its privileges are copied without MAINTAIN, which Halcyon lacks",
              "In Halcyon, analyze tables and refresh materialized views as their owner."),
          new Rule(
              false,
              "select 'max_slot_wal_keep_size'"
                  + " where current_setting('max_slot_wal_keep_size') <> '-1'",
              "the migration must begin again if its slot falls further behind than this",
              "Make it larger than the WAL of the time that the copy and the index builds take."),
          new Rule(
              false,
              "select label, label, schemaname from pg_matviews,"
                  + " concat(schemaname, '.', matviewname) label",
              "a materialized view is computed anew in Halcyon, as in a dump",
              "If its query no longer gives rows that you need, copy them into a table."),
          new Rule(
              false,
              "select 'subscription ' || subname from pg_subscription s join pg_database d"
                  + " on d.oid = s.subdbid where datname = current_database()"
                  + " and subname !~ '^halcyon_migration_'",
              "it is not copied",
              "Disable it before the cutover, and create it in Halcyon afterwards."),
          new Rule(
              false,
              "select 'cron.job', 'pg_cron' from pg_extension where extname = 'pg_cron'",
              "the jobs of pg_cron and their history are not copied",
              "Deactivate the jobs before the cutover, and schedule them in Halcyon afterwards."),
          new Rule(
              false,
              "select 'publication ' || pubname from pg_publication"
                  + " where pubname !~ '^halcyon_migration_'",
              "it is not copied; if it is FOR ALL TABLES, it also publishes the schema halcyon_migration",
              "Make its subscribers accept that schema's tables, and create it in Halcyon for the cutover."));

  private ServerChecks() {}

  /// Returns the errors that the user may accept.
  ///
  /// @param existingRoles the roles that are not copied
  static List<Finding> acceptable(Database source, Set<String> existingRoles) {
    List<Finding> findings = new ArrayList<>();
    for (String timeout :
        source.texts(
            "select current_setting(name) from pg_settings"
                + " where name = 'idle_replication_slot_timeout' and setting <> '0'")) {
      findings.add(
          Finding.acceptable(
              "idle_replication_slot_timeout",
              "the slot is idle during the copy and the index builds, and is lost after " + timeout,
              "Set it to 0 until the migration ends"));
    }
    for (String role :
        source.texts(
            "select rolname from pg_roles where rolcreaterole and not rolsuper"
                + " and current_setting('server_version_num')::int < 160000 order by 1")) {
      if (!existingRoles.contains(role)) {
        findings.add(
            Finding.acceptable(
                "CREATEROLE of " + role,
                "as in PostgreSQL 16, it will reach only the roles that it creates or has the admin option on",
                "Remove the attribute in the source"));
      }
    }
    return findings;
  }

  static List<Finding> run(Database source, Set<String> excluded) {
    Set<String> omitted = new HashSet<>(excluded);
    omitted.addAll(Table.excludedLabels(source, excluded));
    List<Finding> findings = new ArrayList<>();
    for (Rule rule : RULES) {
      for (Fields row : source.query(rule.query())) {
        if (row.values().stream().skip(1).noneMatch(omitted::contains)) {
          findings.add(new Finding(rule.blocking(), row.text(0), rule.problem(), rule.remedy()));
        }
      }
    }
    return findings;
  }
}
