package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// Makes one side refuse writes, with a statement trigger on every table. Unlike a read-only
/// default, no session can turn it off, and creating it waits for the transactions that have
/// written. Subscriptions do not fire it.
///
/// @param token this command's fencing token
record WriteFence(Database database, long token) {
  private static final Duration GRACE = Duration.ofSeconds(2);
  private static final Duration PREPARED_AGE_MAX = Duration.ofSeconds(5);

  private static final String TRIGGER =
      "create trigger halcyon_migration_fence before insert or update or delete or truncate on %s"
          + " for each statement execute function halcyon_migration.fence()";

  /// PostgreSQL's triggers fire even in a replica's session, except in a subscription's worker.
  /// They are turned on and off through their functions, which takes no lock on a table.
  private static final String SOURCE_FUNCTIONS =
      """
      create or replace function halcyon_migration.fence() returns trigger language plpgsql as $$
      begin
        if %1$b and not exists (
            select from pg_catalog.pg_stat_subscription where pid = pg_catalog.pg_backend_pid()) then
          raise read_only_sql_transaction using message = 'this database has moved to Halcyon',
            hint = 'See halcyon migrate status.';
        end if;
        return null;
      end $$;
      create or replace function halcyon_migration.fence_ddl() returns event_trigger
      language plpgsql as $$
      begin
        if %1$b and (case when tg_event = 'sql_drop'
            then exists (select from pg_catalog.pg_event_trigger_dropped_objects()
                         where original and not is_temporary)
            else exists (select from pg_catalog.pg_event_trigger_ddl_commands()
                         where schema_name is distinct from 'pg_temp') end) then
          raise read_only_sql_transaction using message = 'this database has moved to Halcyon',
            hint = 'See halcyon migrate status.';
        end if;
      end $$;
      drop event trigger if exists halcyon_migration_ddl;
      drop event trigger if exists halcyon_migration_drop
      """;

  private static final String EVENT_TRIGGERS =
      """
      create event trigger halcyon_migration_ddl on ddl_command_end
        execute function halcyon_migration.fence_ddl();
      create event trigger halcyon_migration_drop on sql_drop
        execute function halcyon_migration.fence_ddl()
      """;

  /// Commits after each table, so that it holds one lock at a time and cannot deadlock.
  private static String sourceTriggers(List<Table> tables) {
    return """
    do $$
    declare
      fenced regclass;
    begin
      foreach fenced in array '{%s}'::oid[] loop
        set local lock_timeout = '200ms';
        set local synchronous_commit = off;
        if not exists (select from pg_trigger
                       where tgrelid = fenced and tgname = 'halcyon_migration_fence') then
          execute format(%s, fenced);
        end if;
        execute format('alter table only %%s enable always trigger halcyon_migration_fence', fenced);
        commit;
      end loop;
    end $$
    """
        .formatted(oids(tables), Sql.literal(TRIGGER));
  }

  private static final String WRITE_LOCKS =
      """
      from pg_locks l where l.granted and l.relation = any ('{%s}'::oid[])
        and l.database = (select oid from pg_database where datname = current_database())
        and l.mode not in ('AccessShareLock', 'RowShareLock', 'SIReadLock')
      """;

  /// A role that is no superuser must wait for the other sessions.
  private static final String MAY_TERMINATE =
      """
      current_setting('is_superuser')::bool or pid in (
        select a.pid from pg_stat_activity a join pg_roles r on r.oid = a.usesysid
        where not r.rolsuper
          and (pg_has_role(r.oid, 'usage') or pg_has_role('pg_signal_backend', 'usage')))
      """;

  private static final String TARGET_FUNCTION =
      """
      create function halcyon_migration.fence() returns trigger language plpgsql as $$
      begin
        raise exception 'this database is a copy of one in PostgreSQL, and takes no writes before a cutover'
          using errcode = '25006', hint = 'See halcyon migrate status.';
      end $$
      """;

  private StoredState state() {
    return new StoredState(database);
  }

  /// Makes this command the only one that can change the fence.
  void claim() {
    state().claim(token);
  }

  /// Returns when no transaction that has written to the tables can commit any more.
  void close(List<Table> tables, Deadline deadline) {
    if (database.side() == Side.SOURCE) {
      database.inTransaction(() -> {
        state().setWritable(false, token);
        database.execute(SOURCE_FUNCTIONS.formatted(true));
        if (database.isSuperuser()) {
          database.execute(EVENT_TRIGGERS);
        }
      });
    }
    Deadline grace = Deadline.after(GRACE);
    while (true) {
      try {
        if (database.side() == Side.SOURCE) {
          database.execute(sourceTriggers(tables));
        } else {
          database.inTransaction(() -> closeTarget(tables));
        }
        return;
      } catch (MigrationException e) {
        if (!e.is(
            SqlState.LOCK_NOT_AVAILABLE,
            SqlState.SERIALIZATION_FAILURE,
            SqlState.DEADLOCK_DETECTED)) {
          throw e;
        }
        requireNonePrepared(tables);
        if (deadline.hasPassed()) {
          throw new MigrationException(
              "open transactions have not ended within %s: %s".formatted(deadline, e.getMessage()));
        }
      }
      if (grace.hasPassed() && database.side() == Side.SOURCE) {
        database.execute(
            "select pg_terminate_backend(pid) from (select distinct l.pid %s"
                    .formatted(WRITE_LOCKS.formatted(oids(tables)))
                + " and l.pid <> pg_backend_pid()) writers where "
                + MAY_TERMINATE);
      }
      grace.pause();
    }
  }

  /// Fences the target in the caller's transaction. Having written a row first, that waits only a
  /// second for a table's users, who then fail at their commit.
  void closeTarget(List<Table> tables) {
    state().setWritable(false, token);
    database.execute("drop function if exists halcyon_migration.fence() cascade");
    database.execute(TARGET_FUNCTION);
    tables.forEach(table -> database.execute(TRIGGER.formatted(table.sql())));
  }

  /// Refuses prepared transactions that have written to the tables and are not about to end. Only
  /// their coordinator knows whether they must commit.
  void requireNonePrepared(List<Table> tables) {
    if (database.side() == Side.TARGET) {
      return;
    }
    List<String> prepared =
        database.texts(
            """
            select quote_literal(x.gid) from pg_prepared_xacts x
            join pg_locks own on own.transactionid = x.transaction and own.granted
            where x.prepared < clock_timestamp() - interval '%d ms'
              and own.virtualtransaction in (select l.virtualtransaction %s)
            """
                .formatted(PREPARED_AGE_MAX.toMillis(), WRITE_LOCKS.formatted(oids(tables))));
    if (!prepared.isEmpty()) {
      throw new MigrationException(
          "prepared transactions hold writes: %s. End them with COMMIT PREPARED or ROLLBACK PREPARED"
              .formatted(String.join(", ", prepared)));
    }
  }

  /// Returns the tables whose trigger is missing or disabled.
  List<Table> unfenced(List<Table> tables) {
    List<String> fenced =
        database.texts(
            "select tgrelid from pg_trigger where tgname = 'halcyon_migration_fence'"
                + " and tgenabled in ('O', 'A')");
    Set<String> oids = Set.copyOf(fenced);
    return Lists.filter(tables, table -> !oids.contains("" + table.oid()));
  }

  /// Admits writes, atomically with the stored flag.
  void open() {
    database.inTransaction(() -> {
      state().setWritable(true, token);
      database.execute(
          database.side() == Side.SOURCE
              ? SOURCE_FUNCTIONS.formatted(false)
              : "drop function if exists halcyon_migration.fence() cascade");
    });
  }

  /// Drops the triggers that an opened fence leaves in PostgreSQL. That needs an exclusive lock,
  /// for which it waits only briefly, since the table's users queue behind it.
  ///
  /// @return whether none is left
  boolean removeTriggers() {
    boolean all = true;
    for (String table :
        database.texts(
            "select tgrelid::regclass from pg_trigger where tgname = 'halcyon_migration_fence'")) {
      try {
        database.execute(
            "set local lock_timeout = '200ms'; drop trigger halcyon_migration_fence on " + table);
      } catch (MigrationException e) {
        if (!e.is(SqlState.LOCK_NOT_AVAILABLE)) {
          throw e;
        }
        all = false;
      }
    }
    return all;
  }

  private static String oids(List<Table> tables) {
    return String.join(",", Lists.map(tables, table -> "" + table.oid()));
  }
}
