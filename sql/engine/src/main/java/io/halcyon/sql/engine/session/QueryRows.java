package io.halcyon.sql.engine.session;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of a query.
record QueryRows(List<OutputColumn> columns, BatchSource source) implements Rows {
  @Override
  public @Nullable Batch next() {
    return source.next();
  }

  @Override
  public String tag(long returned) {
    return "SELECT " + returned;
  }

  @Override
  public void close() {
    source.close();
  }
}
