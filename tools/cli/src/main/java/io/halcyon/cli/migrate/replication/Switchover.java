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
  private final Migration migration;
  private final Side from;
  private final Side to;
  private final Duration timeout;
  private final StepListener listener;
  private Phase phase;
  private Deadline outage = Deadline.never();

  /// @param timeout bounds the wait for a low lag, and then that for the last transactions
  public Switchover(Migration migration, Side to, Duration timeout, StepListener listener) {
    this.migration = migration;
    this.from = to.other();
    this.to = to;
    this.timeout = timeout;
    this.listener = listener;
    this.phase = migration.phase();
  }

  /// Runs or resumes it, also after an interrupted switchover in the other direction.
  ///
  /// @return how long this run kept both sides from taking writes; empty if it has stopped none
  /// @throws MigrationException whose message ends with the side that takes writes, or the way to
  ///   open one
  public Optional<Duration> run() {
    if (!phase.isSteady() && !List.of("cutover", "rollback").contains(phase.command())) {
      throw phase.refusal(to == Side.TARGET ? "cut over" : "roll back");
    }
    try {
      return resume();
    } catch (MigrationException e) {
      throw new MigrationException(e.getMessage() + "\n" + situation(), e);
    }
  }

  private String situation() {
    if (phase.isSteady()) {
      return phase.publisher().product() + " still takes the writes.";
    }
    return "No transaction is lost, but both sides may refuse writes until you run halcyon migrate"
        + " cutover or rollback."
        + (phase == Phase.CUTOVER_DRAINING
            ? " The rollback works without Halcyon."
            : " If Halcyon is lost, run halcyon migrate abandon --without-target.");
  }

  private Optional<Duration> resume() {
    claim(to);
    if (phase == Phase.steady(to) || phase == Phase.draining(from)) {
      // The stream has not changed, so the other side is not needed.
      reopen(to);
      return Optional.empty();
    }
    claim(from);
    if (phase == Phase.drained(phase.publisher())) {
      Side next = phase.publisher();
      if (migration.state(next).isWritable()) {
        complete(next);
        if (next == to) {
          return Optional.empty();
        }
      } else {
        // Both sides are fenced and equal, so either can take the writes.
        enter(Phase.drained(to));
      }
    }
    if (phase.isSteady()) {
      prepare();
      enter(Phase.draining(to));
    }
    if (phase == Phase.draining(to)) {
      stopWrites();
      enter(Phase.drained(to));
    }
    reverseStream();
    Duration took = outage.elapsed();
    complete(to);
    return Optional.of(took);
  }

  private void claim(Side side) {
    migration.database(side).limitStatements(timeout.plusSeconds(10));
    migration.fence(side).claim();
  }

  private void enter(Phase next) {
    migration.setPhase(next);
    phase = next;
  }

  /// Does all that can fail or take long while the old side still takes writes.
  private void prepare() {
    listener.step("checking the schema and the stream back");
    Database source = migration.database(Side.SOURCE);
    migration.requireNoSchemaChanges(from);
    migration.fence(from).requireNonePrepared(migration.tables(from));
    new Publication(migration.database(to), migration.name())
        .extend(migration.state(Side.SOURCE).excluded());
    ChangeStream back = migration.streamFrom(to);
    back.subscription().tryConnection(migration.addresses().ofPublisher(to));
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
      back.slots().reserve();
    }
    // Only those that advance from now on must be set while the writes are stopped.
    Sequences.copy(migration.database(from), migration.database(to));
    listener.step("waiting for " + to.product() + " to catch up");
    Deadline deadline = Deadline.after(timeout);
    Deadline round;
    do {
      round = Deadline.after(Duration.ofSeconds(2));
      migration.streamFrom(from).drain(deadline);
    } while (round.hasPassed() && !deadline.hasPassed());
  }

  /// Fences the old side and makes the other equal to it, sequences included. After a failure, the
  /// old side takes writes again.
  private void stopWrites() {
    try {
      List<Table> tables = migration.tables(from);
      listener.step(
          "stopping the writes to %s; after an interruption, run cutover or rollback"
              .formatted(from.product()));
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
      }
      throw e;
    }
  }

  /// Gives the writes back to the side whose stream is still in place.
  private void reopen(Side side) {
    // A commit that closes the fence may be in flight, even if the side still reads as writable.
    if (!phase.isSteady() || !migration.state(side).isWritable()) {
      migration.fence(side).open();
    }
    enter(Phase.steady(side));
    removeTriggers(side);
  }

  private void reverseStream() {
    listener.step("starting the stream to " + from.product());
    migration.streamFrom(from).subscription().drop();
    ChangeStream back = migration.streamFrom(to);
    back.subscription().drop();
    back.slots().startHere();
    back.subscription().createOnSlot(migration.addresses().ofPublisher(to));
    migration.fence(to).open();
  }

  /// Cleans up after a side has opened. The old slot can stay busy for seconds after a failover.
  private void complete(Side opened) {
    migration.streamFrom(opened.other()).slots().drop();
    enter(Phase.steady(opened));
    removeTriggers(opened);
  }

  private void removeTriggers(Side opened) {
    if (opened == Side.SOURCE && !migration.fence(opened).removeTriggers()) {
      listener.step("tables in use keep a trigger halcyon_migration_fence, which has no effect");
    }
  }
}
