package io.halcyon.sql.engine.spread;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Placement;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableMove;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.PendingMoves;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.storage.StorageReads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A table's move, as operators see it.
///
/// @param table qualified with its database and schema
/// @param colocates false if the table is spread
/// @param heldBack why the move is not carried out; empty unless that is its state
public record MoveReport(
    State state, String table, boolean colocates, TableMove move, String heldBack) {
  private static final int PENDING_MAX = 100;
  private static final int COMPLETE_MAX = 16;

  public enum State {
    HELD_BACK,
    RUNNING,
    COMPLETE
  }

  /// Returns the pending moves, then the latest complete ones.
  ///
  /// @param catalog the whole catalog at the snapshot
  public static List<MoveReport> all(StorageReads snapshot, CatalogSnapshot catalog) {
    List<MoveReport> reports = new ArrayList<>();
    for (PendingMoves.Entry entry : PendingMoves.all(snapshot)) {
      MoveReport report = reports.size() < PENDING_MAX ? pending(entry, snapshot, catalog) : null;
      if (report != null) {
        reports.add(report);
      }
    }
    catalog.lookups().movedTables().stream()
        .sorted(Comparator.comparingLong(table -> -lastMove(table).millis()))
        .limit(COMPLETE_MAX)
        .forEach(table ->
            reports.add(
                new MoveReport(
                    State.COMPLETE,
                    nameOf(table, catalog),
                    table.colocated(),
                    lastMove(table),
                    "")));
    return reports;
  }

  private static TableMove lastMove(TableDescriptor table) {
    return Objects.requireNonNull(table.lastMove());
  }

  /// Returns null if a statement has made the entry obsolete.
  private static @Nullable MoveReport pending(
      PendingMoves.Entry entry, StorageReads snapshot, CatalogSnapshot catalog) {
    if (!(catalog.find(entry.table()) instanceof TableDescriptor table)
        || !table.colocated()
        || (table.placement().mode() == Placement.Mode.AUTO)
            == entry.heldBack().equals(SpreadPolicy.KEPT)) {
      return null;
    }
    Job job = entry.jobIn(snapshot);
    String name = nameOf(table, catalog);
    if (job == null) {
      return entry.job() != 0
          ? null
          : new MoveReport(State.HELD_BACK, name, false, entry.move(), entry.heldBack());
    }
    String heldBack =
        job.state() == Job.State.PAUSED
            ? "job %d is paused".formatted(job.id())
            : Objects.requireNonNullElse(entry.problemIn(snapshot), entry.heldBack());
    return new MoveReport(
        heldBack.isEmpty() ? State.RUNNING : State.HELD_BACK, name, false, entry.move(), heldBack);
  }

  static String nameOf(TableDescriptor table, CatalogSnapshot catalog) {
    String database = catalog.in(catalog.databaseOf(table)).database().name();
    return QuotedName.joined(List.of(database, catalog.schemaName(table.schema()), table.name()));
  }
}
