package io.halcyon.sql.engine.session;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.execute.LockRows;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.value.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of a query that may lock rows. It locks them as they are fetched.
record LockingRows(QueryRows rows, LockRows locks) implements Rows {
  @Override
  public List<OutputColumn> columns() {
    return rows.columns();
  }

  @Override
  public @Nullable Batch next() {
    return next(Long.MAX_VALUE);
  }

  @Override
  public @Nullable Batch next(long wanted) {
    locks.demand(wanted);
    return rows.next();
  }

  @Override
  public boolean detachFromTables() {
    return locks.detach();
  }

  @Override
  public String tag(long returned) {
    return rows.tag(returned);
  }

  @Override
  public void close() {
    rows.close();
  }
}
