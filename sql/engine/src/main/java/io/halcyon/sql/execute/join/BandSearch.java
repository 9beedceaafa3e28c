package io.halcyon.sql.execute.join;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.plan.physical.Band;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.Vector;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the candidates of a band join by binary search. The right rows are sorted by the
/// expression that the {@link Band} bounds from above, so the candidates for a left row are
/// adjacent (after DeWitt, Naughton and Schneider, "An Evaluation of Non-Equijoin Algorithms", VLDB
/// 1991). The candidates begin where the running maximum of the expression with the lower bound
/// satisfies that bound. This is exact if both bounds apply to one expression, or if the right rows
/// are disjoint intervals. Owned by one thread.
final class BandSearch implements JoinCandidateSearch.Search {
  private final EvaluationContext context;
  private final int[] rows;
  private final @Nullable Edge lower;
  private final @Nullable Edge upper;

  /// @param ascending the right input's values, one for each position in the sort order
  private record Edge(Band.Bound bound, Vector ascending) {}

  BandSearch(Band band, Batch right, EvaluationContext context) {
    this.context = context;
    Band.Bound below = band.lower();
    Band.Bound above = band.upper();
    BoundExpression by = Objects.requireNonNull(above == null ? below : above).right();
    Vector keys = JoinCandidateSearch.evaluate(by, right, context);
    Vector others =
        below == null || above == null
            ? keys
            : JoinCandidateSearch.evaluate(below.right(), right, context);
    Comparator<Object> order = Order.of(by.type());
    this.rows =
        IntStream.range(0, right.size())
            .filter(row -> !keys.isNull(row) && !others.isNull(row))
            .boxed()
            .sorted(Comparator.comparing(row -> Objects.requireNonNull(keys.get(row)), order))
            .mapToInt(Integer::intValue)
            .toArray();
    this.upper = above == null ? null : new Edge(above, keys.select(rows, rows.length));
    this.lower =
        below == null ? null : new Edge(below, greatestSoFar(others, below.right().type()));
  }

  private Vector greatestSoFar(Vector values, SqlType type) {
    Comparator<Object> order = Order.of(type);
    int[] greatest = rows.clone();
    for (int place = 1; place < rows.length; place++) {
      if (order.compare(values.get(greatest[place - 1]), values.get(rows[place])) > 0) {
        greatest[place] = greatest[place - 1];
      }
    }
    return values.select(greatest, greatest.length);
  }

  @Override
  public IntFunction<JoinCandidateSearch.Candidates> of(Batch left) {
    int[] starts = lower == null ? null : leading(lower, false, left);
    int[] ends = upper == null ? null : leading(upper, true, left);
    return row ->
        new JoinCandidateSearch.Candidates(
            rows, starts == null ? 0 : starts[row], ends == null ? rows.length : ends[row]);
  }

  /// Returns for each left row the number of leading positions whose comparison result equals
  /// `meet`. The binary search is vectorized over all left rows and uses the join's own comparison.
  private int[] leading(Edge edge, boolean meet, Batch left) {
    Band.Bound bound = edge.bound();
    Vector own = JoinCandidateSearch.evaluate(bound.left(), left, context);
    CompiledExpression comparison =
        CompiledExpression.of(bound.of(column(bound.left(), 0), column(bound.right(), 1)), 2);
    int[] counts = new int[left.size()];
    int[] probes = new int[left.size()];
    for (int step = Integer.highestOneBit(rows.length); step > 0; step /= 2) {
      for (int row = 0; row < probes.length; row++) {
        probes[row] = Math.min(counts[row] + step, rows.length) - 1;
      }
      Batch pairs =
          new Batch(probes.length, List.of(own, edge.ascending().select(probes, probes.length)));
      BooleanVector met = (BooleanVector) comparison.evaluate(pairs, context);
      for (int row = 0; row < probes.length; row++) {
        if ((!met.isNull(row) && met.values()[row]) == meet) {
          counts[row] = probes[row] + 1;
        }
      }
    }
    return counts;
  }

  private static BoundExpression column(BoundExpression like, int index) {
    return new BoundExpression.Column(like.at(), like.type(), like.modifier(), 0, index, "", "");
  }
}
