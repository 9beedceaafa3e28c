package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import java.time.Duration;

/// A migration's replication slot on one side.
record Slots(Database database, String name) {
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(30);

  private String own() {
    return " from pg_replication_slots where slot_name = " + Sql.literal(name);
  }

  /// Creates the slot ahead of its use. PostgreSQL then waits for the open transactions of all its
  /// databases, which must not happen while both sides are fenced.
  void reserve() {
    drop();
    database.execute("select pg_create_logical_replication_slot('%s', 'pgoutput')".formatted(name));
  }

  /// Leaves a slot that delivers exactly the transactions which commit from now on.
  void startHere() {
    if (database.side() == Side.SOURCE
        && database.hasRows("select 1" + own() + " and not active")) {
      database.execute(
          "select pg_replication_slot_advance('%s', pg_current_wal_flush_lsn())".formatted(name));
    } else {
      reserve();
    }
  }

  /// Drops the slot if it exists, and ends the session that uses it.
  void drop() {
    Deadline deadline = Deadline.after(RELEASE_TIMEOUT);
    while (true) {
      try {
        database.execute("select pg_drop_replication_slot(slot_name)" + own());
        return;
      } catch (MigrationException e) {
        if (!e.is("55006", "42704") || deadline.hasPassed()) {
          throw e;
        }
      }
      database.execute(
          "select pg_terminate_backend(active_pid)" + own() + " and active_pid is not null");
      deadline.pause();
    }
  }
}
