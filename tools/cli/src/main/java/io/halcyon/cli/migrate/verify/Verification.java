package io.halcyon.cli.migrate.verify;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.migrate.replication.ChangeStream;
import io.halcyon.cli.migrate.replication.Migration;
import io.halcyon.cli.migrate.replication.StepListener;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.postgresql.replication.PGReplicationStream;

/// Compares all rows of both sides, and blocks no writer.
///
/// No two snapshots of the sides are at the same point of the stream. So a temporary slot exports
/// the publisher's snapshot, the subscriber takes its own after a later heartbeat, and the slot
/// then delivers every change that may lie between them. Rows without such a change must be equal,
/// and the others must be in one of their intermediate states.
public final class Verification {
  private static final int ATTEMPTS_MAX = 5;
  private static final String BEGIN = "begin isolation level repeatable read read only";

  /// @param differences for each table at most the limit
  public record Result(int tables, long rows, List<Difference> differences) {}

  private final Migration migration;
  private final Side publisher;
  private final Duration timeout;
  private final int limit;
  private final StepListener listener;
  private final List<Difference> differences = new ArrayList<>();
  private long rows;
  private long rowsRead;

  /// @param timeout bounds each wait for the stream
  /// @param limit how many differences to name in one table
  public Verification(Migration migration, Duration timeout, int limit, StepListener listener) {
    this.migration = migration;
    this.publisher = migration.phase().publisher();
    this.timeout = timeout;
    this.limit = limit;
    this.listener = listener;
  }

  /// Compares all tables.
  public Result run() {
    return run(_ -> true);
  }

  /// Compares the tables with these labels.
  public Result run(Predicate<String> labels) {
    if (!migration.phase().isSteady()) {
      throw migration.phase().refusal("verify");
    }
    migration.requireNoSchemaChanges(publisher);
    List<Layout> tables =
        Table.withRows(migration.tables(publisher)).stream()
            .filter(table -> labels.test(table.label()))
            .map(Layout::of)
            .toList();
    if (tables.isEmpty()) {
      migration.streamFrom(publisher).drain(Deadline.after(timeout));
    }
    List<Layout> pending = tables;
    for (int attempt = 0; !pending.isEmpty(); attempt++) {
      if (attempt == ATTEMPTS_MAX) {
        throw new MigrationException(
            "these tables were truncated, rewritten or changed in bulk during each of %d attempts: %s"
                .formatted(attempt, Lists.map(pending, layout -> layout.table().label())));
      }
      pending = compare(pending);
    }
    return new Result(tables.size(), rows, List.copyOf(differences));
  }

  /// Returns the tables that need other snapshots.
  private List<Layout> compare(List<Layout> tables) {
    listener.step("taking snapshots");
    try (Database published = Database.open(migration.addresses().of(publisher));
        Database subscribed = Database.open(migration.addresses().of(publisher.other()))) {
      RecentChanges changes = takeSnapshots(tables, published, subscribed);
      List<Layout> pending = new ArrayList<>();
      for (Layout layout : tables) {
        if (!changes.covers(layout) || !compare(layout, changes, published, subscribed)) {
          pending.add(layout);
        }
      }
      return pending;
    }
  }

  private RecentChanges takeSnapshots(
      List<Layout> tables, Database published, Database subscribed) {
    ChangeStream stream = migration.streamFrom(publisher);
    // With a low lag, few changes lie between the snapshots.
    stream.drain(Deadline.after(timeout));
    String slot = "%s_verify_%08x".formatted(migration.name(), (int) Randomness.identity());
    try (Database sender = Database.openForReplication(published.address())) {
      String snapshot = createSlot(sender, slot);
      published.execute(BEGIN);
      published.execute("set transaction snapshot " + Sql.literal(snapshot));
      long applied = stream.drain(Deadline.after(timeout));
      subscribed.execute(BEGIN);
      subscribed.execute("select * from halcyon_migration.heartbeat");
      long last = stream.count();
      RecentChanges changes = new RecentChanges(tables, publisher, applied);
      try {
        PGReplicationStream messages =
            sender
                .driver()
                .getReplicationAPI()
                .replicationStream()
                .logical()
                .withSlotName(slot)
                .withSlotOption("proto_version", 1)
                .withSlotOption("publication_names", migration.name())
                .withStatusInterval(5, TimeUnit.SECONDS)
                .start();
        Deadline deadline = Deadline.after(timeout);
        while (changes.beat() < last) {
          ByteBuffer message = messages.readPending();
          if (message != null) {
            changes.decode(message);
          } else if (deadline.hasPassed()) {
            throw new MigrationException("the recent changes have not arrived within " + deadline);
          } else {
            deadline.pause();
          }
        }
      } catch (SQLException e) {
        throw sender.failure(e);
      }
      return changes;
    }
  }

  /// Returns the name of the slot's snapshot.
  private String createSlot(Database sender, String slot) {
    if (publisher == Side.SOURCE) {
      sender.execute("set lock_timeout = " + Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE));
    }
    try {
      return sender
          .row(
              "CREATE_REPLICATION_SLOT %s TEMPORARY LOGICAL pgoutput EXPORT_SNAPSHOT"
                  .formatted(slot))
          .text(2);
    } catch (MigrationException e) {
      throw publisher == Side.SOURCE && e.is(SqlState.LOCK_NOT_AVAILABLE)
          ? new MigrationException(
              "the rows cannot be compared until the open write transactions of all of PostgreSQL's"
                  + " databases have ended; see pg_stat_activity and pg_prepared_xacts, or raise --timeout",
              e)
          : e;
    }
  }

  /// Returns false if PostgreSQL has replaced the table's file, which no older snapshot can read.
  private boolean compare(
      Layout layout, RecentChanges changes, Database published, Database subscribed) {
    listener.step("comparing " + layout.table().label());
    Database postgres = publisher == Side.SOURCE ? published : subscribed;
    postgres.execute("savepoint compared");
    TableComparison comparison = new TableComparison(layout, changes.of(layout), publisher);
    List<Difference> found =
        comparison.run(
            RowSource.copying(published, layout),
            RowSource.copying(subscribed, layout),
            limit,
            () -> listener.rows(++rowsRead, -1));
    boolean intact =
        postgres.hasRows(
            "select 1 from pg_class where oid = %s::regclass and relfilenode = pg_relation_filenode(oid)"
                .formatted(Sql.literal(layout.table().sql())));
    // This releases the table's lock.
    postgres.execute("rollback to savepoint compared; release savepoint compared");
    if (intact) {
      differences.addAll(found);
      rows += comparison.rows();
    }
    return intact;
  }
}
