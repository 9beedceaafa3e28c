package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;

/// The replication from one side to the other. It is measured with a heartbeat: transactions are
/// applied in commit order, so a beat arrives after all that committed before it. Each side raises
/// only its own counter, whose copy is therefore never ahead.
public record ChangeStream(Migration migration, Side publisher) {
  public Subscription subscription() {
    return new Subscription(migration.database(publisher.other()), migration.name());
  }

  Slots slots() {
    return new Slots(migration.database(publisher), migration.name());
  }

  /// Commits a beat and returns its number.
  public long beat() {
    return migration
        .database(publisher)
        .row(
            "update halcyon_migration.heartbeat set beat = beat + 1 where side = '%s' returning beat"
                .formatted(publisher.key()))
        .number(0);
  }

  boolean hasArrived(long beat) {
    return migration
        .database(publisher.other())
        .hasRows(
            "select 1 from halcyon_migration.heartbeat where side = '%s' and beat >= %d"
                .formatted(publisher.key(), beat));
  }

  /// Returns whether a beat has arrived by the deadline.
  public boolean await(long beat, Deadline deadline) {
    while (!hasArrived(beat)) {
      if (deadline.hasPassed()) {
        return false;
      }
      deadline.pause();
    }
    return true;
  }

  /// Waits until the subscriber has all that the publisher has committed so far.
  ///
  /// @return the beat that has shown it
  public long drain(Deadline deadline) {
    long beat = beat();
    if (!await(beat, deadline)) {
      String problem = subscription().problem();
      throw new MigrationException(
          "%s has not caught up within %s: %s"
              .formatted(
                  publisher.other().product(),
                  deadline,
                  problem.isEmpty() ? "wait for a lower lag, or raise --timeout" : problem));
    }
    return beat;
  }
}
