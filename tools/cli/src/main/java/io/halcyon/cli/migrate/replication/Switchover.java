package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.migrate.schema.Roles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Moves the writes to one side and reverses the stream: a cutover to the target, or a rollback to
/// the source.
///
/// Invariants, after every statement: at most one side takes writes; a side takes writes only if it
/// has all transactions and a slot records its new ones; and at most one subscription exists, so no
/// change can loop.
public final class Switchover {
  private static final Duration PREPARED_AGE_MAX = Duration.ofSeconds(5);

  private final Migration migration;
  private final Side from;
  private final Side to;
  private final Duration timeout;
  private final StepListener listener;
  private Deadline outage = Deadline.never();

  /// @param timeout bounds the wait for a low lag, and then that for the last transactions
  public Switchover(Migration migration, Side to, Duration timeout, StepListener listener) {
    this.migration = migration;
    this.from = to.other();
    this.to = to;
    this.timeout = timeout;
    this.listener = listener;
  }

  /// Runs or resumes it, also after an interrupted switchover in the other direction.
  ///
  /// @return how long this run kept both sides from taking writes; empty if nothing was left to do
  public Optional<Duration> run() {
    Phase phase = migration.phase();
    if (!phase.isSteady() && !List.of("cutover", "rollback").contains(phase.command())) {
      throw phase.refusal(to == Side.TARGET ? "cut over" : "roll back");
    }
    for (Side side : Side.values()) {
      migration.database(side).limitStatements(timeout.plusSeconds(10));
      migration.fence(side).claim();
    }
    if (phase == Phase.drained(phase.publisher())) {
      Side next = phase.publisher();
      // If that side has not opened, both are fenced and equal, and either can take the writes.
      phase = migration.state(next).isWritable() ? Phase.steady(next) : Phase.drained(to);
      migration.setPhase(phase);
    }
    if (phase == Phase.steady(to)) {
      // An interrupted command may have left a fence, a reserved slot or triggers.
      reopen(to);
      return Optional.empty();
    }
    if (phase == Phase.draining(from)) {
      reopen(to);
      return Optional.of(outage.elapsed());
    }
    if (phase != Phase.drained(to)) {
      stopWrites(phase);
    }
    try {
      reverseStream();
    } catch (MigrationException e) {
      throw new MigrationException(
          e.getMessage()
              + "\nNo transaction is lost, but both sides may refuse writes until you run"
              + " halcyon migrate cutover or rollback",
          e);
    }
    Duration took = outage.elapsed();
    migration.setPhase(Phase.steady(to));
    removeTriggers(to);
    return Optional.of(took);
  }

  /// Fences the old side and makes the other equal to it, sequences included. After a failure, the
  /// old side takes writes again.
  private void stopWrites(Phase phase) {
    try {
      if (phase.isSteady()) {
        prepare();
        migration.setPhase(Phase.draining(to));
      }
      List<Table> tables = migration.tables(from);
      listener.step("stopping the writes to " + from.product());
      outage = Deadline.after(timeout);
      migration.fence(from).close(tables, outage);
      listener.step("waiting for the last transactions");
      migration.streamFrom(from).drain(outage);
      migration.requireNoSchemaChanges(from);
      listener.step("setting the sequences");
      Sequences.copy(migration.database(from), migration.database(to));
    } catch (MigrationException e) {
      try {
        reopen(from);
      } catch (MigrationException second) {
        e.addSuppressed(second);
        throw new MigrationException(
            "%s\n%s may refuse writes until you run halcyon migrate cutover or rollback"
                .formatted(e.getMessage(), from.product()),
            e);
      }
      throw new MigrationException(
          "%s\n%s still takes the writes".formatted(e.getMessage(), from.product()), e);
    }
    migration.setPhase(Phase.drained(to));
  }

  /// Does all that can fail or take long while the old side still takes writes.
  private void prepare() {
    listener.step("checking the schema and the stream back");
    Database source = migration.database(Side.SOURCE);
    migration.requireNoSchemaChanges(from);
    migration.fence(from).requireNonePrepared(migration.tables(from), PREPARED_AGE_MAX);
    new Publication(migration.database(to), migration.name())
        .extend(migration.state(Side.SOURCE).excluded());
    new Subscription(migration.database(from), migration.name())
        .tryConnection(migration.addresses().ofPublisher(to));
    if (to == Side.TARGET) {
      List<String> others =
          source.texts(
              "select subname from pg_subscription s join pg_database d on d.oid = s.subdbid"
                  + " where subenabled and datname = current_database()");
      if (!others.isEmpty()) {
        throw new MigrationException(
            "subscriptions write to the source, and no fence stops them; disable " + others);
      }
      Roles.copyPasswords(
          source,
          migration.database(to),
          List.copyOf(migration.state(to).list(StoredState.ROLES).keySet()));
    } else {
      migration.streamFrom(to).slots().reserve();
    }
    listener.step("waiting for " + to.product() + " to catch up");
    Deadline deadline = Deadline.after(timeout);
    Deadline round;
    do {
      round = Deadline.after(Duration.ofSeconds(2));
      migration.streamFrom(from).drain(deadline);
    } while (round.hasPassed() && !deadline.hasPassed());
  }

  /// Gives the writes back to the side whose stream is still in place.
  private void reopen(Side side) {
    if (!migration.state(side).isWritable()) {
      migration.fence(side).open();
    }
    migration.setPhase(Phase.steady(side));
    if (side == Side.TARGET) {
      migration.streamFrom(Side.SOURCE).slots().drop();
    }
    removeTriggers(side);
  }

  private void reverseStream() {
    listener.step("starting the stream to " + from.product());
    migration.streamFrom(from).drop();
    ChangeStream back = migration.streamFrom(to);
    back.subscription().drop();
    back.slots().startHere();
    back.subscription()
        .create(migration.addresses().ofPublisher(to), "create_slot = false, copy_data = false");
    migration.fence(to).open();
  }

  private void removeTriggers(Side opened) {
    if (opened == Side.SOURCE && !migration.fence(opened).removeTriggers()) {
      listener.step("tables in use keep a trigger halcyon_migration_fence, which has no effect");
    }
  }
}
