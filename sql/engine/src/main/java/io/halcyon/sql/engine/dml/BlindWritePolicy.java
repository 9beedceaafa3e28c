package io.halcyon.sql.engine.dml;

import io.halcyon.sql.statement.StatementOptions;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.prepare.PreparedStatement.OfDml;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides which of a session's statements may use blind writes, which skip the read and have the
/// commit check a precondition. Also makes such a statement fail with the error that it would have
/// raised after reading (docs/internals/two-phase-commit.md#blind-writes). Owned by the session's
/// thread.
public final class BlindWritePolicy {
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

  public BlindWritePolicy(Storage storage) {
    this.storage = storage;
  }

  /// Chooses how a statement writes. Only the first attempt of an autocommit statement may write
  /// blindly. An eligible statement counts towards the end of a backoff.
  public WriteStrategy choose(PreparedStatement statement, StatementOptions options) {
    if (!options.isAutocommit()
        || options.isRetry()
        || !(statement.bound() instanceof OfDml(BoundDml dml, var modifyingCtes))
        || !modifyingCtes.isEmpty()
        || dml instanceof BoundDml.Merge
        || dml.target().isView()
        || Lists.any(statement.uses(), use -> use.privilege() == Privilege.EXECUTE)) {
      return WriteStrategy.READ_FIRST;
    }
    TableDescriptor table = statement.catalog().table((int) dml.target().relation().id());
    if (!table.triggers().isEmpty()
        || table.partitioned()
        || (dml instanceof BoundDml.Insert insert
            && (insert.conflict() != null
                || Lists.any(table.indexes(), BlindWritePolicy::hasUniqueExpressionKey)))) {
      return WriteStrategy.READ_FIRST;
    }
    if (backoffRemaining > 0) {
      backoffRemaining--;
      return WriteStrategy.READ_FIRST;
    }
    return WriteStrategy.mayPatch(dml, table)
        ? WriteStrategy.PATCH_ROW
        : WriteStrategy.DEFER_UNIQUE_CHECK;
  }

  /// An error could not describe an expression key once the statement has released its memory.
  private static boolean hasUniqueExpressionKey(IndexDescriptor index) {
    return index.unique() && Lists.any(index.parts(), part -> part.expression() != null);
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
      StorageTransaction snapshot, EngineTransaction transaction) {
    SqlError violation = transaction.tableModifier().blindWrites().checkAbsentKeys(snapshot);
    if (violation != null) {
      // The key may come from rows that have changed since, as in `SELECT max(id) + 1`.
      transaction.storage().checkReads(snapshot.readTimestamp());
    }
    // No read has confirmed the catalog lease, so the key's index may have been dropped.
    return violation == null || CatalogStore.version(snapshot) == transaction.snapshot().version()
        ? violation
        : SchemaConflicts.changedMeanwhile();
  }
}
