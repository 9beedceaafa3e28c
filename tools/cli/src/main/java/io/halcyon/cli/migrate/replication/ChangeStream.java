package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.core.runtime.Randomness;
import java.time.Duration;

/// The replication from one side to the other. It is measured with a heartbeat: transactions are
/// applied in commit order, so a beat arrives after all that committed before it. Each side raises
/// only its own counter, whose copy is therefore never ahead.
///
/// A copy of the publisher has the counter too. So a beat that is awaited also inserts a row with a
/// random key, whose arrival proves that the stream connects these two databases.
public record ChangeStream(Migration migration, Side publisher) {
  /// Covers a subscriber that connects again after a failover.
  private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(45);

  /// A committed beat, and the key of its row.
  public record Beat(long number, String key) {}

  public Subscription subscription() {
    return new Subscription(migration.database(publisher.other()), migration.name());
  }

  Slots slots() {
    return new Slots(migration.database(publisher), migration.name());
  }

  private String raise() {
    return "update halcyon_migration.heartbeat set beat = beat + 1 where side = '%s' returning beat"
        .formatted(publisher.key());
  }

  /// Raises the counter, for a reader of the publication, and returns it.
  public long count() {
    return migration.database(publisher).row(raise()).number(0);
  }

  /// Commits a beat, for {@link #await}.
  public Beat beat() {
    String key = "%016x".formatted(Randomness.identity());
    String insert =
        """
        with raised as (%s)
        insert into halcyon_migration.heartbeat select '%s', beat from raised returning beat
        """
            .formatted(raise(), key);
    return new Beat(migration.database(publisher).row(insert).number(0), key);
  }

  /// Removes the beat's row once it has arrived.
  ///
  /// @throws MigrationException if the subscriber follows another database
  boolean hasArrived(Beat beat) {
    Fields seen =
        migration
            .database(publisher.other())
            .row(
                """
                select bool_or(side = '%s'), bool_or(side = '%s' and beat >= %d)
                from halcyon_migration.heartbeat
                """
                    .formatted(beat.key(), publisher.key(), beat.number()));
    if (seen.flag(0) || seen.flag(1)) {
      forget(beat);
    }
    if (!seen.flag(0) && seen.flag(1)) {
      throw notConnected();
    }
    return seen.flag(0);
  }

  private void forget(Beat beat) {
    migration
        .database(publisher)
        .execute("delete from halcyon_migration.heartbeat where side = '%s'".formatted(beat.key()));
  }

  private MigrationException notConnected() {
    return new MigrationException(
        "the stream does not connect %s and %s; is one of them a copy, such as a restored backup?"
            .formatted(migration.addresses().source(), migration.addresses().target()));
  }

  /// Returns whether a beat has arrived by the deadline.
  public boolean await(Beat beat, Deadline deadline) {
    while (!hasArrived(beat)) {
      if (deadline.hasPassed()) {
        forget(beat);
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
    Beat beat = beat();
    if (!await(beat, deadline)) {
      String problem = subscription().problem();
      if (problem.isEmpty() && !slots().isActive()) {
        throw notConnected();
      }
      throw new MigrationException(
          "%s has not caught up within %s: %s"
              .formatted(
                  publisher.other().product(),
                  deadline,
                  problem.isEmpty() ? "wait for a lower lag, or raise --timeout" : problem));
    }
    return beat.number();
  }

  /// Proves that the subscriber follows the publisher now. It does not wait for a stream that has
  /// lost one of its ends.
  void requireFollowing(Deadline deadline) {
    String lost =
        !subscription().exists()
            ? "%s has no subscription %s".formatted(publisher.other().product(), migration.name())
            : slots().isUsable()
                ? ""
                : "%s has lost the slot %s, or is a copy"
                    .formatted(migration.addresses().of(publisher), migration.name());
    if (!lost.isEmpty()) {
      throw new MigrationException(
          lost
              + ", so no changes arrive. End the migration with halcyon migrate "
              + (publisher == Side.SOURCE ? "abandon, and start again" : "finish"));
    }
    drain(deadline);
  }

  /// Refuses two databases of which only one is connected, and so to a third. Unlike a beat, it
  /// accepts a stream that is broken or far behind.
  void requireOwnEnds() {
    Deadline deadline = Deadline.after(RECONNECT_TIMEOUT);
    while (subscription().problem().isEmpty() != slots().isActive()) {
      if (deadline.hasPassed()) {
        throw notConnected();
      }
      deadline.pause();
    }
  }
}
