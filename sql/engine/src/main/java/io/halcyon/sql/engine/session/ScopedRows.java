package io.halcyon.sql.engine.session;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.StatementFrame;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Rows that are read in their statement's context and {@link StatementScope}.
record ScopedRows(
    StatementScope scope, EngineTransaction transaction, StatementFrame statement, Rows rows)
    implements Rows {
  @Override
  public List<OutputColumn> columns() {
    return rows.columns();
  }

  /// Wraps a nullable batch, because the supplier must not return null.
  private record Next(@Nullable Batch batch) {}

  @Override
  public @Nullable Batch next() {
    return next(Long.MAX_VALUE);
  }

  @Override
  public @Nullable Batch next(long wanted) {
    if (statement.command() == 0) {
      return null;
    }
    Batch batch = inStatementContext(() -> new Next(rows.next(wanted))).batch();
    if (batch == null) {
      transaction.statementStack().close(statement);
    }
    return batch;
  }

  @Override
  public boolean detachFromTables() {
    return statement.command() != 0 && inStatementContext(rows::detachFromTables);
  }

  private <T> T inStatementContext(Supplier<T> work) {
    return scope.call(() -> {
      scope.restoreContext(statement.context());
      return statement
          .context()
          .current()
          .resume(() -> transaction.statementStack().resume(statement, work));
    });
  }

  @Override
  public String tag(long returned) {
    return rows.tag(returned);
  }

  @Override
  public void close() {
    transaction.statementStack().close(statement);
    rows.close();
  }

  @Override
  public void takeSnapshot() {
    // Any read will do: the first one gives a statement its snapshot.
    if (transaction.hasSnapshotPerStatement() || transaction.storage().readTimestamp() == 0) {
      var _ = scope.call(() -> CatalogStore.peekVersion(transaction.storage()));
    }
  }

  /// Returns the transaction's snapshot, and takes it unless that has happened.
  StatementFrame.KeptSnapshot currentSnapshot() {
    // A snapshot that has only served cached rows is negative.
    long timestamp = snapshotTimestamp();
    if (timestamp <= 0) {
      var _ = CatalogStore.peekVersion(transaction.storage());
      timestamp = snapshotTimestamp();
    }
    return new StatementFrame.KeptSnapshot(timestamp, transaction.catalog().isLatest());
  }

  private long snapshotTimestamp() {
    long timestamp = transaction.storage().swapSnapshot(0);
    var _ = transaction.storage().swapSnapshot(timestamp);
    return timestamp;
  }
}
