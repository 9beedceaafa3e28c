package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import java.time.Duration;

/// Ends a migration on one side, and leaves no subscription, slot or publication. The other side
/// stays fenced, so that a forgotten client cannot write to it. Stateless.
public final class Ending {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private Ending() {}

  /// Keeps Halcyon.
  public static void finish(Migration migration) {
    Phase phase = migration.phase();
    if (phase != Phase.CUT_OVER && phase != Phase.FINISHING && phase != Phase.FINISHED) {
      throw phase.isSteady()
          ? new MigrationException("cannot finish before halcyon migrate cutover")
          : phase.refusal("finish");
    }
    Database source = migration.database(Side.SOURCE);
    Pairing.requireOriginal(source, migration.name());
    if (phase == Phase.CUT_OVER) {
      migration.requireWriters(phase);
      migration.streamFrom(Side.TARGET).requireOwnEnds();
      migration.setPhase(Phase.FINISHING);
    }
    try (Database target = Database.open(migration.addresses().target())) {
      StoredState state = new StoredState(target);
      boolean own = state.exists() && state.name().equals(migration.name());
      // Release 0.3.0, which stored no pairing, dropped the target's state before the last phase.
      if (phase == Phase.FINISHING
          && (own || !migration.state(Side.SOURCE).list(StoredState.PAIRING).isEmpty())) {
        migration.requireWriters(phase);
      }
      removeStream(source, migration.name());
      if (own) {
        removeStream(target, migration.name());
      }
      migration.setPhase(Phase.FINISHED);
      if (own) {
        target.execute("drop schema halcyon_migration cascade");
      }
    }
  }

  /// Keeps Halcyon when the source is lost.
  public static void finishWithoutSource(Address address) {
    try (Database target = Database.open(address)) {
      StoredState state = new StoredState(target);
      if (!state.exists()) {
        throw new MigrationException(address + " has no migration, or it is finished already");
      }
      if (!state.isWritable()) {
        throw new MigrationException(
            ("%s was not cut over, and may lack transactions and sequence values. To use it anyway,"
                    + " drop its subscription %s and run DROP SCHEMA halcyon_migration CASCADE there")
                .formatted(address, state.name()));
      }
      removeStream(target, state.name());
      target.execute("drop schema halcyon_migration cascade");
    }
  }

  /// Keeps PostgreSQL.
  ///
  /// @param withoutTarget whether Halcyon is lost, with the transactions that it has not sent
  public static void abandon(Migration migration, boolean withoutTarget) {
    Phase phase = migration.phase();
    Database source = migration.database(Side.SOURCE);
    if (!withoutTarget && (phase.publisher() == Side.TARGET || phase == Phase.ROLLBACK_DRAINED)) {
      throw new MigrationException(
          "cannot abandon in the phase %s; first run halcyon migrate rollback"
              .formatted(phase.key()));
    }
    if (phase == Phase.PREPARING) {
      // The source has nothing else yet, and the target may not exist.
      source.execute("drop schema halcyon_migration cascade");
      return;
    }
    if (!withoutTarget) {
      Database target = migration.database(Side.TARGET);
      if (migration.state(Side.TARGET).isWritable()) {
        throw new MigrationException(
            "Halcyon takes writes; to give them up, run halcyon migrate abandon --without-target");
      }
      if (phase == Phase.FOLLOWING) {
        migration.streamFrom(Side.SOURCE).requireOwnEnds();
      }
      migration.setPhase(Phase.ABANDONING);
      removeStream(target, migration.name());
    }
    migration.setPhase(Phase.ABANDONING);
    removeStream(source, migration.name());
    WriteFence fence = migration.fence(Side.SOURCE);
    fence.claim();
    if (!migration.state(Side.SOURCE).isWritable()) {
      Sequences.advancePastRows(source);
    }
    fence.open();
    Deadline deadline = Deadline.after(TIMEOUT);
    while (!fence.removeTriggers()) {
      if (deadline.hasPassed()) {
        throw new MigrationException(
            "PostgreSQL takes writes and has no slot, but open transactions keep the triggers"
                + " halcyon_migration_fence from being dropped; run the command again later");
      }
      deadline.pause();
    }
    source.execute("drop schema halcyon_migration cascade");
  }

  private static void removeStream(Database side, String name) {
    new Subscription(side, name).drop();
    new Slots(side, name).drop();
    new Publication(side, name).drop();
    if (side.side() == Side.TARGET) {
      new StreamRole(side, name).drop();
    }
  }
}
