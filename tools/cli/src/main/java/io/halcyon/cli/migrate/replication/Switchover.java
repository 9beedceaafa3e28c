package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.migrate.schema.Roles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Moves the writes to one side and reverses the stream: a cutover to the target, or a rollback to
/// the source.
///
/// Invariants, after every statement: at most one side takes writes; a side takes writes only if it
/// has all transactions and a slot records its new ones; and at most one subscription exists, so no
/// change can loop.
///
/// A side opens only after a beat has proved that the stream connects these two databases, their
/// catalogs are equal, and this run has found their rows equal. An earlier comparison would prove
/// nothing, because a skipped transaction or a write past the fence leaves no trace.
public final class Switchover {
  private final Migration migration;
  private final Side from;
  private final Side to;
  private final Duration timeout;
  private final StepListener listener;
  private final @Nullable RowVerifier verifier;
  private Phase phase;
  private Deadline outage = Deadline.never();
  private @Nullable Address login;
  private boolean streamBack = true;
  private TableVersions verified = TableVersions.NONE;

  /// Compares the rows of some tables.
  public interface RowVerifier {
    /// Returns a description of each row that differs.
    List<String> differences(Set<String> labels);
  }

  /// @param outage how long this run kept both sides from taking writes; empty if it stopped none
  /// @param followed false if PostgreSQL was opened without an answer from Halcyon, or Halcyon
  ///   without a stream back
  public record Outcome(Optional<Duration> outage, boolean followed) {}

  /// @param timeout bounds the wait for a low lag, and then that for the last transactions
  /// @param verifier null to switch with tables that are not verified
  public Switchover(
      Migration migration,
      Side to,
      Duration timeout,
      @Nullable RowVerifier verifier,
      StepListener listener) {
    this.migration = migration;
    this.from = to.other();
    this.to = to;
    this.timeout = timeout;
    this.verifier = verifier;
    this.listener = listener;
    this.phase = migration.phase();
  }

  /// Runs or resumes a cutover that starts no stream back, and finishes the migration. Halcyon then
  /// takes writes that no slot records. A rollback that comes between is refused, because it finds
  /// no stream.
  public Outcome runWithoutRollback() {
    streamBack = false;
    boolean finishing = phase == Phase.FINISHING || phase == Phase.FINISHED;
    Optional<Duration> took = finishing ? Optional.empty() : run().outage();
    Ending.finish(migration);
    return new Outcome(took, false);
  }

  /// Runs or resumes it, also after an interrupted switchover in the other direction.
  ///
  /// @throws MigrationException whose message ends with the side that takes writes, or the way to
  ///   open one
  public Outcome run() {
    if (!phase.isSteady() && !phase.isSwitching()) {
      throw phase.refusal(to == Side.TARGET ? "cut over" : "roll back");
    }
    // While PostgreSQL's stream is in place, Halcyon is not needed to open PostgreSQL.
    boolean alone =
        to == Side.SOURCE
            && (phase == Phase.FOLLOWING || phase == Phase.CUTOVER_DRAINING)
            && !migration.reachesTarget();
    if (!alone) {
      migration.database(Side.TARGET).limitStatements(timeout.plusSeconds(10));
      // A publisher that refuses writes is opened again.
      if (migration.state(phase.publisher().other()).isWritable()) {
        migration.requireWriters(phase);
      }
    }
    try {
      Optional<Duration> took = resume();
      if (!alone && streamBack) {
        listener.step(
            "%s takes the writes; checking that %s follows"
                .formatted(to.product(), from.product()));
        migration.requireWriters(phase);
        migration.streamFrom(to).requireFollowing(Deadline.after(timeout));
        if (took.isEmpty()) {
          migration.requireNoSchemaChanges(to);
        }
      }
      return new Outcome(took, !alone);
    } catch (MigrationException e) {
      if (phase == Phase.FOLLOWING && login != null && to == Side.TARGET) {
        try {
          migration.streamRole().drop();
        } catch (MigrationException second) {
          e.addSuppressed(second);
        }
      }
      throw new MigrationException(e.getMessage() + "\n" + situation(), e);
    }
  }

  private String situation() {
    if (phase.isSteady()) {
      return phase.publisher().product()
          + (phase.publisher() == to ? "" : " still")
          + " takes the writes.";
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
        requireEqual();
        migration.renewPairing();
        enter(Phase.drained(to));
      }
    }
    if (phase == Phase.draining(to) && !unverified().isEmpty()) {
      // Comparing rows takes too long for an outage.
      reopen(from);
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

  /// Does all that can fail or take long while the old side still takes writes. The checks come
  /// first, so that a refusal changes nothing.
  private void prepare() {
    listener.step("checking the stream, the schema and the roles");
    Database source = migration.database(Side.SOURCE);
    migration.requireNoSchemaChanges(from);
    migration.fence(from).requireNonePrepared(migration.tables(from));
    Publication.requireIdentities(migration.tables(to), to);
    if (to == Side.TARGET) {
      List<String> others =
          source.texts(
              "select subname from pg_subscription s join pg_database d on d.oid = s.subdbid"
                  + " where subenabled and datname = current_database()");
      if (!others.isEmpty()) {
        throw new MigrationException(
            "subscriptions write to the source, and no fence stops them; disable " + others);
      }
    }
    migration.streamFrom(from).requireFollowing(Deadline.after(timeout));
    verifyRows();
    ChangeStream back = migration.streamFrom(to);
    if (streamBack) {
      back.subscription().tryConnection(login());
    }
    if (to == Side.SOURCE) {
      back.slots().reserve();
    }
    // Only those that are refreshed again must be refreshed while the writes are stopped.
    new MaterializedViews(migration, from, listener).repeatRefreshes(this::catchUp, null);
    // DDL and truncations have had as long as the whole comparison to change tables.
    verifyRows();
    listener.step("waiting for " + to.product() + " to catch up");
    catchUp();
    new Publication(migration.database(to), migration.name())
        .extend(migration.state(Side.SOURCE).excluded());
    // Only those that advance from now on must be set while the writes are stopped.
    Sequences.copy(migration, from);
    catchUp();
  }

  private List<String> unverified() {
    return verifier == null
        ? List.of()
        : TableVersions.read(migration, from).changedSince(verified);
  }

  private void verifyRows() {
    if (verifier == null) {
      return;
    }
    TableVersions versions = TableVersions.read(migration, from);
    List<String> pending = versions.changedSince(verified);
    List<String> differences =
        pending.isEmpty() ? List.of() : verifier.differences(Set.copyOf(pending));
    if (!differences.isEmpty()) {
      throw new MigrationException(
          "rows differ:\n%s\nList them with halcyon migrate verify, and correct them in %s"
              .formatted(String.join("\n", differences), to.product()));
    }
    verified = versions;
  }

  private void catchUp() {
    Deadline deadline = Deadline.after(timeout);
    Deadline round;
    do {
      round = Deadline.after(Duration.ofSeconds(2));
      migration.streamFrom(from).drain(deadline);
    } while (round.hasPassed() && !deadline.hasPassed());
  }

  /// Returns the address at which the old side will follow the new one.
  private Address login() {
    if (login == null) {
      login =
          to == Side.TARGET
              ? migration.streamRole().login(migration.addresses())
              : migration.addresses().ofPublisher(to);
    }
    return login;
  }

  /// Checks the catalogs of two fenced sides, where roles and settings can still change. A rollback
  /// is never refused here, so that PostgreSQL can always be opened.
  private void requireEqual() {
    if (to == Side.TARGET) {
      Migration.requireNone(
          List.copyOf(CatalogComparison.read(migration).differences(from).values()));
      copyPasswords();
    }
  }

  private void copyPasswords() {
    Roles.copyPasswords(
        migration.database(Side.SOURCE),
        migration.database(Side.TARGET),
        List.copyOf(migration.state(Side.TARGET).list(StoredState.ROLES).keySet()));
  }

  /// Fences the old side and makes the other equal to it, sequences and views included. After a
  /// failure, the old side takes writes again.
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
      List<String> unverified = unverified();
      if (!unverified.isEmpty()) {
        throw new MigrationException(
            "these tables were altered or truncated after their rows were compared: %s; run the command again"
                .formatted(unverified));
      }
      new MaterializedViews(migration, from, listener).repeatRefreshes(() -> {}, timeout);
      listener.step("setting the sequences");
      Sequences.copy(migration, from);
      if (to == Side.TARGET) {
        copyPasswords();
      }
      migration.renewPairing();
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
    listener.step(
        streamBack ? "starting the stream to " + from.product() : "opening " + to.product());
    migration.streamFrom(from).subscription().drop();
    ChangeStream back = migration.streamFrom(to);
    back.subscription().drop();
    if (streamBack) {
      back.slots().startHere();
      back.subscription().createOnSlot(login());
    }
    migration.fence(to).open();
  }

  /// Cleans up after a side has opened. The old slot can stay busy for seconds after a failover.
  private void complete(Side opened) {
    migration.streamFrom(opened.other()).slots().drop();
    if (opened == Side.SOURCE) {
      migration.streamRole().drop();
    }
    CatalogComparison.read(migration).recordPasswords();
    migration.renewPairing();
    enter(Phase.steady(opened));
    removeTriggers(opened);
  }

  private void removeTriggers(Side opened) {
    if (opened == Side.SOURCE && !migration.fence(opened).removeTriggers()) {
      listener.step("tables in use keep a trigger halcyon_migration_fence, which has no effect");
    }
  }
}
