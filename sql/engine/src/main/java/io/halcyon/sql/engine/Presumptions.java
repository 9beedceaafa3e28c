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

/// Decides which of a session's statements leave it to their commits to find keys as they presume
/// them, and makes their errors those that they would have had otherwise
/// (docs/internals/two-phase-commit.md#blind-writes). Owned by the session's thread.
final class Presumptions {
  /// To be wrong costs an entry of the log, so after that so many statements ask first.
  static final int WARY_STATEMENTS = 64;

  /// Classes of SQLSTATE that a statement may have come to only since it went on, or that its
  /// commit has: features, cardinality, data, constraints, conflicts, views, limits, functions.
  private static final Set<String> LATER = Set.of("0A", "21", "22", "23", "40", "44", "54", "P0");

  private final Storage storage;
  private int wary;

  Presumptions(Storage storage) {
    this.storage = storage;
  }

  /// A statement begins that is a transaction by itself, for the first time.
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

  /// Such keys could not be named in an error once the statement has given its memory back.
  private static boolean computesKeys(IndexDescriptor index) {
    return index.unique() && Lists.any(index.parts(), part -> part.expression() != null);
  }

  /// Returns what a statement fails with: that a key is taken comes before what has happened since.
  SqlError first(SqlError error, @Nullable EngineTransaction now) {
    // If it may have committed, the keys that are there may be its own.
    if (now == null
        || error.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN)
        || !LATER.contains(error.sqlState().substring(0, 2))) {
      return error;
    }
    if (now.changes().presumed().anyRow()) {
      // It is run again, and reads then.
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
    // Nothing has confirmed the lease: the key's index may be gone.
    return taken == null || CatalogStore.version(snapshot) == now.snapshot().version()
        ? taken
        : SchemaConflicts.changedMeanwhile();
  }
}
