package io.halcyon.sql.plan.estimate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.QuantifiedArray;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinGraph;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Estimates the rows of any subset of a {@link JoinGraph}, independently of the join order.
///
/// An equality is assumed to match each value of the smaller domain in the larger one (Selinger et
/// al., "Access Path Selection in a Relational Database Management System", 1979).

public final class JoinCardinality {
  private final JoinGraph graph;
  private final List<Estimate> inputs;
  private final Estimate all;
  private final List<List<ColumnEstimate>> members;
  private final List<Double> edges;
  private final List<Correlation> correlations = new ArrayList<>();

  /// Two inputs that are joined by a composite key.
  ///
  /// @param factor the ratio of matching rows to the estimate for independent key columns
  private record Correlation(long earlier, long later, double factor) {}

  JoinCardinality(JoinGraph graph, List<Estimate> inputs) {
    this.graph = graph;
    this.inputs = inputs;
    this.all =
        new Estimate(
            1,
            index -> {
              int input = graph.inputOf(index);
              return inputs.get(input).columns().apply(index - graph.inputs().get(input).first());
            });
    this.members =
        Lists.map(graph.classes(), each -> Lists.map(each, member -> all.column(member.column())));
    this.edges =
        Lists.map(
            graph.edges(),
            edge -> Math.min(1, selectivity(edge.predicate(), all) / alreadyCounted(edge)));
    for (long later = 2; later <= graph.all() && members.size() > 1; later <<= 1) {
      for (long earlier = 1; earlier < later; earlier <<= 1) {
        correlate(earlier, later);
      }
    }
  }

  /// Returns the selectivity of the single-input predicates inferred from an `OR`, which the
  /// inputs' row counts already include. They are recognized by having the source position of that
  /// `OR`.
  private double alreadyCounted(JoinGraph.Edge edge) {
    double counted = 1;
    for (int i = 0; i < inputs.size() && edge.predicate() instanceof BoundExpression.Or or; i++) {
      if ((edge.inputs() >> i & 1) != 0
          && graph.inputs().get(i).query() instanceof BoundQuery.Filter filter) {
        counted *=
            inputs
                .get(i)
                .selectivity(
                    Lists.filter(
                        Conjuncts.of(filter.condition()),
                        each -> each instanceof BoundExpression.Or && each.at().equals(or.at())));
      }
    }
    return Math.max(counted, Double.MIN_NORMAL);
  }

  private void correlate(long earlier, long later) {
    List<ColumnEstimate> left = new ArrayList<>();
    List<ColumnEstimate> right = new ArrayList<>();
    double independent = 1;
    for (List<JoinGraph.Member> each : graph.classes()) {
      JoinGraph.Member one = JoinGraph.member(each, earlier);
      JoinGraph.Member other = JoinGraph.member(each, later);
      if (one != null && other != null) {
        left.add(all.column(one.column()));
        right.add(all.column(other.column()));
        independent *= Math.max(left.getLast().distinct(), right.getLast().distinct());
      }
    }
    if (left.size() > 1 && Double.isFinite(independent)) {
      correlations.add(new Correlation(earlier, later, independent / domain(left, right)));
    }
  }

  /// Returns the number of values that a key is drawn from. Combinations of columns are
  /// overestimated unless they are a key, so the smaller count of the two sides is trusted.
  static double domain(List<ColumnEstimate> left, List<ColumnEstimate> right) {
    double largest =
        Stream.concat(left.stream(), right.stream())
            .mapToDouble(ColumnEstimate::distinct)
            .max()
            .orElse(1);
    return left.size() == 1
        ? largest
        : Math.max(
            largest,
            Math.min(ColumnEstimate.combinations(left), ColumnEstimate.combinations(right)));
  }

  /// Returns the selectivity of a predicate over several inputs.
  static double selectivity(BoundExpression predicate, Estimate both) {
    return switch (predicate) {
      case BoundExpression.And and ->
          and.operands().stream()
              .mapToDouble(each -> selectivity(each, both))
              .reduce(1, (a, b) -> a * b);
      case BoundExpression.Or or ->
          Math.min(1, or.operands().stream().mapToDouble(each -> selectivity(each, both)).sum());
      case Call call
          when Operators.isEquality(call.function().id()) && Comparison.of(call) == null ->
          1
              / domain(
                  List.of(both.column(call.arguments().getFirst())),
                  List.of(both.column(call.arguments().getLast())));
      case QuantifiedArray in
          when !in.all() && Operators.isEquality(in.function().id()) && Comparison.of(in) == null ->
          Math.min(1, CardinalityEstimator.ARRAY_LENGTH / both.column(in.left()).distinct());
      default -> both.selectivity(List.of(predicate));
    };
  }

  /// Returns the estimate for the join of a set of inputs, with the columns of the whole join.
  public Estimate of(long set) {
    // Logarithms, because the product of many inputs overflows before it is divided.
    double log = 0;
    for (int i = 0; i < inputs.size(); i++) {
      log += (set >> i & 1) == 0 ? 0 : Math.log(inputs.get(i).rows());
    }
    for (int i = 0; i < members.size(); i++) {
      log += logSelectivity(graph.classes().get(i), members.get(i), set);
    }
    for (int i = 0; i < edges.size(); i++) {
      log += graph.edges().get(i).isWithin(set) ? Math.log(Math.max(0, edges.get(i))) : 0;
    }
    long corrected = 0;
    for (Correlation each : correlations) {
      if ((each.earlier & set) != 0 && (each.later & set & ~corrected) != 0) {
        corrected |= each.later;
        log += Math.log(each.factor);
      }
    }
    return all.withRows(Math.exp(log));
  }

  private static double logSelectivity(
      List<JoinGraph.Member> members, List<ColumnEstimate> columns, long set) {
    double log = 0;
    double smallest = Double.MAX_VALUE;
    int count = 0;
    for (int i = 0; i < members.size(); i++) {
      if (members.get(i).isIn(set)) {
        ColumnEstimate column = columns.get(i);
        log += Math.log(column.notNullFraction() / column.distinct());
        smallest = Math.min(smallest, column.distinct());
        count++;
      }
    }
    return count < 2 ? 0 : log + Math.log(smallest);
  }
}
