package io.halcyon.sql.engine;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.statement.RowSink;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/// A row sink that translates storage failures to SQL errors.
record GuardedSink(StoredSession session, Callers callers, Callers.Caller statement, RowSink sink)
    implements RowSink {
  @Override
  public List<OutputColumn> columns() {
    return sink.columns();
  }

  @Override
  public void add(Batch rows, IntFunction<String> places) {
    var _ =
        guarded(() -> {
          sink.add(rows, places);
          return true;
        });
  }

  @Override
  public long finish() {
    return guarded(sink::finish);
  }

  private <T> T guarded(Supplier<T> work) {
    return session.guarded(() -> callers.run(statement, work));
  }
}
