package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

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
    if (phase == Phase.CUT_OVER) {
      // Refuses a wrong --target while the way back is intact.
      migration.database(Side.TARGET);
      migration.setPhase(Phase.FINISHING);
    }
    removeStream(migration.database(Side.SOURCE), migration.name());
    finishTarget(migration.addresses().target(), migration.name());
    migration.setPhase(Phase.FINISHED);
  }

  /// Keeps Halcyon when the source is lost.
  public static void finishWithoutSource(Address target) {
    finishTarget(target, null);
  }

  private static void finishTarget(Address address, @Nullable String name) {
    try (Database target = Database.open(address)) {
      StoredState state = new StoredState(target);
      if (state.exists() && (name == null || name.equals(state.name()))) {
        removeStream(target, state.name());
        if (!state.isWritable()) {
          throw new MigrationException(
              address
                  + " was not cut over, and may lack transactions and sequence values. To use it"
                  + " anyway, run DROP SCHEMA halcyon_migration CASCADE there");
        }
        target.execute("drop schema halcyon_migration cascade");
      }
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
    if (!withoutTarget && phase != Phase.PREPARING) {
      Database target = migration.database(Side.TARGET);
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
  }
}
