package io.halcyon.sql.execute;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.access.Ranking;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.bind.BoundTrees;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Joins.Side;
import io.halcyon.sql.value.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Joins of which only the first few rows in the order of one side are looked at, as for a page of
/// a list: few rows of that side are joined, and the sort above puts the result in order. Serves
/// one join.
final class FirstJoined {
  /// What it costs to look up a row's partners, in rows read in sequence.
  private static final double LOOKUP_ROWS = 10;

  private final Executor executor;
  private final EvaluationContext context;
  private long joined;

  FirstJoined(Executor executor, EvaluationContext context) {
    this.executor = executor;
    this.context = context;
  }

  /// Returns a ranking by columns of a join as one of a side; null if it is by anything else.
  ///
  /// @param first where the side's columns begin
  /// @param end where they end
  static @Nullable Ranking within(@Nullable Ranking ranking, int first, int end) {
    boolean within =
        ranking != null
            && ranking.expressions().stream()
                .allMatch(key ->
                    key instanceof BoundExpression.Column column
                        && column.levelsUp() == 0
                        && column.index() >= first
                        && column.index() < end);
    return ranking != null && within ? ranking.with(key -> BoundTrees.shift(key, -first)) : null;
  }

  /// Opens just the first rows of a side.
  BatchSource of(Side side, Ranking ranking) {
    Request request = side.request(ranking.keys()).withRowsMax(ranking.count()).ranked(ranking);
    Opened rows = executor.open(side.query(), request, context);
    List<OutputColumn> columns = side.query().columns();
    return rows.sorted()
        ? new LimitSource(rows.rows(), 0, ranking.count())
        : new SortSource(
            rows.rows(),
            columns,
            ranking.keys(),
            columns.size(),
            ranking.count(),
            executor.memory());
  }

  /// Returns the request by which a side of an inner join is best read in order; null if there is
  /// none, or joining all rows is cheaper.
  ///
  /// @param share of its rows that are expected to have partners
  @Nullable Request inOrder(Side side, Ranking ranking, double share) {
    double read = Math.max(1, ranking.count()) / share;
    double result = share * Estimates.rows(side.query(), side.conditions(), executor.tables());
    // A second page costs round trips, so the first has a margin if predicates will drop rows.
    long firstPage = (long) (share < 1 ? Math.max(2 * read, 64) : read);
    Request request = side.request(ranking.keys()).withRowsMax(firstPage);
    return read * LOOKUP_ROWS < result && side.delivers(request, executor, context)
        ? request
        : null;
  }

  /// Opens a side in order, which ends once the join has had enough rows. All that were given are
  /// still joined, by whatever method, and none that was not can come before them.
  BatchSource untilEnough(Side side, Request inOrder, int count) {
    BatchSource rows = side.openInOrder(inOrder, executor, context);
    return new BatchSource() {
      @Override
      public @Nullable Batch next() {
        return joined >= count ? null : rows.next();
      }

      @Override
      public void close() {
        rows.close();
      }
    };
  }

  /// Returns the rows of the whole join, which are counted on their way.
  BatchSource counted(BatchSource rows) {
    return Sources.mapped(
        rows,
        batch -> {
          joined += batch.size();
          return batch;
        });
  }
}
