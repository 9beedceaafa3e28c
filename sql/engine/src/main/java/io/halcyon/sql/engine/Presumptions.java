package io.halcyon.sql.engine;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.PreparedStatement.OfChange;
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
final class Presumptions {
  /// A failed precondition costs a log entry, so the session reads first for this many statements
  /// afterwards.
  static final int WARY_STATEMENTS = 64;

  /// The SQLSTATE classes that a statement may raise only because it continued past a skipped read,
  /// or that its commit raises: features, cardinality, data, constraints, conflicts, views, limits,
  /// functions.
  private static final Set<String> LATER = Set.of("0A", "21", "22", "23", "40", "44", "54", "P0");

  private final Storage storage;
  private int wary;

  Presumptions(Storage storage) {
    this.storage = storage;
  }

  /// Enables blind writes for the first attempt of an autocommit statement, if it qualifies.
  void begins(PreparedStatement statement, EngineTransaction now) {
    if (!(statement.meaning() instanceof OfChange(BoundChange change, var beside))
        || !beside.isEmpty()
        || change instanceof BoundChange.Merge
        || change.target().isView()
        || Lists.any(statement.uses(), use -> use.privilege() == Privilege.EXECUTE)) {
      return;
    }
    TableDescriptor table = statement.catalog().table((int) change.target().relation().id());
    if (!table.triggers().isEmpty()
        || table.partitioned()
        || (change instanceof BoundChange.Insert insert
            && (insert.conflict() != null
                || Lists.any(table.indexes(), Presumptions::computesKeys)))) {
      return;
    }
    if (wary > 0) {
      wary--;
    } else {
      now.changes().presumed().allow();
    }
  }

  /// An error could not describe an expression key once the statement has released its memory.
  private static boolean computesKeys(IndexDescriptor index) {
    return index.unique() && Lists.any(index.parts(), part -> part.expression() != null);
  }

  /// Returns the error to report. A unique violation that a skipped read would have found takes
  /// priority over later errors.
  SqlError first(SqlError error, @Nullable EngineTransaction now) {
    // If the statement may have committed, the existing keys may be its own.
    if (now == null
        || error.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN)
        || !LATER.contains(error.sqlState().substring(0, 2))) {
      return error;
    }
    if (now.changes().presumed().anyRow()) {
      // The statement will be retried, and the retry reads the row.
      wary = WARY_STATEMENTS;
    }
    if (!now.changes().presumed().anyVacant()) {
      return error;
    }
    SqlError first;
    try {
      first = storage.look(snapshot -> taken(snapshot, now));
    } catch (HalcyonException unread) {
      error.addSuppressed(unread);
      return error;
    }
    if (first == null) {
      return error;
    }
    wary = WARY_STATEMENTS;
    return first;
  }

  private static @Nullable SqlError taken(StorageTransaction snapshot, EngineTransaction now) {
    SqlError taken = now.changes().presumed().check(snapshot);
    // No read has confirmed the catalog lease, so the key's index may have been dropped.
    return taken == null || CatalogStore.version(snapshot) == now.snapshot().version()
        ? taken
        : SchemaConflicts.changedMeanwhile();
  }
}
