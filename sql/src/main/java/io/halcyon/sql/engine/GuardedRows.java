package io.halcyon.sql.engine;

import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.CatalogStore;
import io.halcyon.sql.value.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows whose failures are errors of SQL.
record GuardedRows(
    StoredSession session, EngineTransaction now, Callers.Caller statement, Rows rows)
    implements Rows {
  @Override
  public List<OutputColumn> columns() {
    return rows.columns();
  }

  /// Wraps null, which a supplier may not give.
  private record Next(@Nullable Batch batch) {}

  @Override
  public @Nullable Batch next() {
    return session
        .guarded(() -> {
          session.resumes(statement.context());
          return new Next(now.callers().<@Nullable Batch>run(statement, rows::next));
        })
        .batch();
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
    var _ = session.guarded(() -> CatalogStore.peekVersion(now.storage()));
  }
}
