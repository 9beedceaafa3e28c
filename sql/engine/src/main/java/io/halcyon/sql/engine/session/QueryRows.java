package io.halcyon.sql.engine.session;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of a query. It locks rows and calls functions as far as they are fetched.
final class QueryRows implements Rows {
  private final List<OutputColumn> columns;
  private final Executor executor;
  private final BatchSource source;
  private long wanted;

  QueryRows(List<OutputColumn> columns, Executor executor, BatchSource rows, boolean writes) {
    this.columns = columns;
    this.executor = executor;
    // The inserts of a function's calls for one batch share their requests.
    this.source =
        writes
            ? BatchSources.coalesced(rows, columns, () -> Math.clamp(wanted, 1, Batch.ROWS))
            : rows;
  }

  /// Plans a query.
  ///
  /// @param columns those of the query, with their origins
  /// @param lazy whether the plan is started only when the first row is fetched
  /// @param writes whether its functions may write
  static QueryRows open(
      BoundQuery query,
      List<OutputColumn> columns,
      Executor executor,
      EvaluationContext context,
      boolean lazy,
      boolean writes) {
    executor.locks().setResultQuery(query);
    return new QueryRows(
        columns,
        executor,
        lazy ? executor.openLazily(query, context) : executor.open(query, context),
        writes);
  }

  @Override
  public List<OutputColumn> columns() {
    return columns;
  }

  @Override
  public @Nullable Batch next() {
    return next(Long.MAX_VALUE);
  }

  @Override
  public @Nullable Batch next(long rows) {
    wanted = rows;
    executor.demand(rows);
    return source.next();
  }

  @Override
  public boolean detachFromTables() {
    return executor.locks().detach();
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
