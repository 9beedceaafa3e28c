package io.halcyon.sql.engine.session;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.StatementStack;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Rows that are read in their statement's context and {@link StatementScope}.
record ScopedRows(
    StatementScope scope,
    EngineTransaction transaction,
    StatementStack.StatementFrame statement,
    Rows rows)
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
    return inStatementContext(() -> new Next(rows.next(wanted))).batch();
  }

  @Override
  public boolean detachFromTables() {
    return inStatementContext(rows::detachFromTables);
  }

  private <T> T inStatementContext(Supplier<T> work) {
    return scope.call(() -> {
      scope.restoreContext(statement.context());
      return transaction.statementStack().run(statement, work);
    });
  }

  @Override
  public String tag(long returned) {
    return rows.tag(returned);
  }

  @Override
  public void close() {
    rows.close();
  }

  @Override
  public void takeSnapshot() {
    // Any read will do: the first one gives a statement its snapshot.
    if (transaction.hasSnapshotPerStatement() || transaction.storage().readTimestamp() == 0) {
      var _ = scope.call(() -> CatalogStore.peekVersion(transaction.storage()));
    }
  }
}
