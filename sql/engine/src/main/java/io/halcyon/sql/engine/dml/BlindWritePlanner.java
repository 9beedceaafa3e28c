package io.halcyon.sql.engine.dml;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.prepare.PreparedStatement.OfDml;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.statement.StatementOptions;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.write.PrimaryKeyLookup;
import io.halcyon.sql.table.write.UniqueCheck;
import io.halcyon.sql.table.write.UpdatePushdown;
import io.halcyon.sql.type.PhysicalType;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides whether a statement writes blindly: it then skips a read, and the commit checks a
/// precondition instead (docs/internals/two-phase-commit.md#blind-writes). {@link #admits} has the
/// conditions on the session and on the kind of statement. {@link #plan} has those on the change
/// itself, which need the parameters. {@link #errorToReport} handles a failed precondition. Owned
/// by the session's thread.
public final class BlindWritePlanner {
  /// A failed precondition costs a log entry, so the session reads first for this many statements
  /// afterwards.
  static final int BACKOFF_STATEMENTS = 64;

  /// The SQLSTATE classes that a statement may raise only because it continued past a skipped read,
  /// or that its commit raises: features, cardinality, data, constraints, conflicts, views, limits,
  /// functions.
  private static final Set<String> FOLLOW_UP_ERROR_CLASSES =
      Set.of("0A", "21", "22", "23", "40", "44", "54", "P0");

  private final Storage storage;
  private int backoffRemaining;

  public BlindWritePlanner(Storage storage) {
    this.storage = storage;
  }

  /// Returns whether an execution of a statement may write blindly. A statement that only the
  /// backoff excludes counts towards its end.
  public boolean admits(PreparedStatement statement, StatementOptions options) {
    // Only the client of an autocommit statement receives no result before the commit.
    if (!options.isAutocommit() || options.isRetry() || !isPlainDml(statement)) {
      return false;
    }
    if (backoffRemaining > 0) {
      backoffRemaining--;
      return false;
    }
    return true;
  }

  private static boolean isPlainDml(PreparedStatement statement) {
    if (!(statement.bound() instanceof OfDml(BoundDml dml, var modifyingCtes))
        || !modifyingCtes.isEmpty()
        || dml instanceof BoundDml.Merge
        || dml.target().isView()
        || Lists.any(statement.uses(), use -> use.privilege() == Privilege.EXECUTE)) {
      return false;
    }
    TableDescriptor table = statement.catalog().table((int) dml.target().relation().id());
    return table.triggers().isEmpty()
        && statement.catalog().routines().ofRowExpressions(table).isEmpty()
        && !table.partitioned()
        && !(dml instanceof BoundDml.Insert insert
            && (insert.conflict() != null
                || Lists.any(table.indexes(), BlindWritePlanner::hasUniqueExpressionKey)));
  }

  /// An error could not describe an expression key once the statement has released its memory.
  private static boolean hasUniqueExpressionKey(IndexDescriptor index) {
    return index.unique() && Lists.any(index.parts(), part -> part.expression() != null);
  }

  /// Plans a statement that {@link #admits} has admitted. Writes nothing.
  static WritePlan plan(BoundDml dml, EngineTransaction transaction, EvaluationContext context) {
    TableLayout layout = transaction.layout(dml.target().relation().id());
    TableDescriptor table = layout.table();
    if (!isPatchTarget(dml, table)) {
      return new WritePlan.ReadAndWrite(UniqueCheck.FIRST_AT_COMMIT);
    }
    // No shard has the rows of a temporary table, and the writer of a cached one must lock it.
    if (table.temporary() || table.cached() || hasDependents(dml, layout, transaction.snapshot())) {
      return WritePlan.READ_FIRST;
    }
    // A storage limit needs to know by how much the row grows. While there is room, the next
    // measurement is soon enough for the few bytes of a number or a time.
    if (dml instanceof BoundDml.Update update
        && transaction.storages().isMetered(table)
        && !(assignsFixedWidths(update, table) && transaction.storages().hasRoom(table))) {
      return WritePlan.READ_FIRST;
    }
    byte[] key = PrimaryKeyLookup.key(layout, dml.source(), context);
    if (key == null) {
      return WritePlan.READ_FIRST;
    }
    WritePlan.Patch patch =
        dml instanceof BoundDml.Update update
            ? compile(update, layout, key, transaction, context)
            : new WritePlan.Patch(table, key, null, () -> null);
    return patch != null ? patch : WritePlan.READ_FIRST;
  }

  private static boolean assignsFixedWidths(BoundDml.Update update, TableDescriptor table) {
    return update.assignments().keySet().stream()
        .allMatch(at -> table.columns().get(at).sqlType().physicalType() != PhysicalType.OBJECT);
  }

  /// Returns whether a statement is an `UPDATE` or `DELETE` whose target allows a patch. A shard
  /// checks neither a partition's bounds nor a view's `CHECK OPTION`.
  static boolean isPatchTarget(BoundDml dml, TableDescriptor table) {
    return !table.partitioned()
        && table.partition() == null
        && (dml instanceof BoundDml.Delete
            || (dml instanceof BoundDml.Update && !dml.target().checksViews()));
  }

  /// Returns whether anything on the router needs the row. For an update that is a policy's check,
  /// or an index, foreign key, domain or generated column on an assigned column. For a delete it is
  /// `RETURNING`, a secondary index, or a foreign key that references the table.
  private static boolean hasDependents(BoundDml dml, TableLayout layout, CatalogSnapshot catalog) {
    if (dml instanceof BoundDml.Update update) {
      return !layout.independentColumns().containsAll(update.assignments().keySet())
          || !update.target().checks().updated().isEmpty();
    }
    return dml.returning().given()
        || layout.table().indexes().size() > 1
        || !catalog.referring(layout.table().id()).isEmpty();
  }

  /// Returns null if an expression exceeds the limits of a patch.
  private static WritePlan.@Nullable Patch compile(
      BoundDml.Update update,
      TableLayout layout,
      byte[] key,
      EngineTransaction transaction,
      EvaluationContext context) {
    UpdatePushdown pushdown = new UpdatePushdown(layout, key, context);
    byte[] patch = pushdown.patch(update, transaction.rowVersion());
    if (patch == null) {
      return null;
    }
    return new WritePlan.Patch(
        layout.table(),
        key,
        patch,
        update.returning().given()
            ? () -> pushdown.returning(transaction.storage().patchResult())
            : () -> null);
  }

  /// Returns the error to report. A unique violation that a skipped read would have found takes
  /// priority over later errors.
  public SqlError errorToReport(SqlError error, @Nullable EngineTransaction transaction) {
    // If the statement may have committed, the existing keys may be its own.
    if (transaction == null
        || error.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN)
        || !FOLLOW_UP_ERROR_CLASSES.contains(error.sqlState().substring(0, 2))) {
      return error;
    }
    if (transaction.tableModifier().blindWrites().assumesRowExists()) {
      // The statement will be retried, and the retry reads the row.
      backoffRemaining = BACKOFF_STATEMENTS;
    }
    if (!transaction.tableModifier().blindWrites().assumesKeysAbsent()) {
      return error;
    }
    SqlError violation;
    try {
      violation = storage.readSnapshot(snapshot -> findUniqueViolation(snapshot, transaction));
    } catch (HalcyonException readFailure) {
      error.addSuppressed(readFailure);
      return error;
    }
    if (violation == null) {
      return error;
    }
    backoffRemaining = BACKOFF_STATEMENTS;
    return violation;
  }

  private static @Nullable SqlError findUniqueViolation(
      StorageReads snapshot, EngineTransaction transaction) {
    SqlError violation = transaction.tableModifier().blindWrites().checkAbsentKeys(snapshot);
    if (violation != null) {
      // The key may come from rows that have changed since, as in `SELECT max(id) + 1`.
      transaction.storage().checkReads(snapshot.readTimestamp());
    }
    // No read has confirmed the catalog lease, so the key's index may have been dropped.
    return violation == null || transaction.catalog().isCurrentIn(snapshot)
        ? violation
        : SchemaConflicts.changedMeanwhile();
  }
}
