package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.core.failure.SqlState;
import java.time.Duration;

/// A migration's replication slot on one side.
record Slots(Database database, String name) {
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(30);

  private String own() {
    return " from pg_replication_slots where database = current_database() and slot_name = "
        + Sql.literal(name);
  }

  boolean isActive() {
    return database.hasRows("select 1" + own() + " and active");
  }

  /// Returns whether the slot exists, with all changes that it has not sent.
  boolean isUsable() {
    return database.hasRows("select 1" + own() + " and wal_status is distinct from 'lost'");
  }

  /// Returns an expression for the name of this session's temporary slot.
  private String reserved() {
    return Sql.literal(name + "_") + " || pg_backend_pid()";
  }

  /// Creates a temporary slot in PostgreSQL, for {@link #startHere}. That waits for the open
  /// transactions of all its databases, which must not happen while both sides are fenced.
  void reserve() {
    create(reserved(), true);
  }

  private void create(String nameExpression, boolean temporary) {
    try {
      database.execute(
          "select pg_create_logical_replication_slot(%s, 'pgoutput', %b)"
              .formatted(nameExpression, temporary));
    } catch (MigrationException e) {
      throw database.side() == Side.SOURCE && e.is(SqlState.QUERY_CANCELED)
          ? new MigrationException(
              "PostgreSQL cannot create a slot until the open write transactions of all its"
                  + " databases have ended; see pg_stat_activity, or raise --timeout",
              e)
          : e;
    }
  }

  /// Leaves a slot that delivers exactly the transactions which commit from now on.
  void startHere() {
    drop();
    if (database.side() == Side.TARGET
        || !database.hasRows(
            "select 1 from pg_replication_slots where slot_name = " + reserved())) {
      create(Sql.literal(name), false);
      return;
    }
    // A copy is durable at once. An advanced slot can fall back in a crash, and would then send
    // Halcyon its own transactions.
    database.execute(
        "select pg_replication_slot_advance(%s, pg_current_wal_flush_lsn())".formatted(reserved()));
    database.execute(
        "select pg_copy_logical_replication_slot(%s, '%s', false)".formatted(reserved(), name));
    database.execute("select pg_drop_replication_slot(%s)".formatted(reserved()));
  }

  /// Drops the slot if it exists, and ends the session that uses it.
  void drop() {
    Deadline deadline = Deadline.after(RELEASE_TIMEOUT);
    while (true) {
      try {
        database.execute("select pg_drop_replication_slot(slot_name)" + own());
        return;
      } catch (MigrationException e) {
        if (!e.is(SqlState.OBJECT_IN_USE, SqlState.UNDEFINED_OBJECT) || deadline.hasPassed()) {
          throw e;
        }
      }
      database.execute(
          "select pg_terminate_backend(active_pid)" + own() + " and active_pid is not null");
      deadline.pause();
    }
  }
}
