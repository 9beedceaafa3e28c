package io.halcyon.sql.bound;

import java.util.ArrayList;
import java.util.List;

/// Lists the parts of a query: its own expressions and its input queries. Stateless.
public final class QueryParts {
  private QueryParts() {}

  /// An input of a query.
  ///
  /// @param levels the number of additional outer rows: 1 for the right side of a lateral join,
  ///   otherwise 0
  public record Input(BoundQuery query, int levels) {}

  public static List<Input> inputs(BoundQuery query) {
    return switch (query) {
      case BoundQuery.Join join ->
          List.of(new Input(join.left(), 0), new Input(join.right(), join.lateral() ? 1 : 0));
      case BoundQuery.SetOperation set -> both(set.left(), set.right());
      case BoundQuery.Recursion recursion -> both(recursion.start(), recursion.step());
      case BoundQuery.CommonTable table -> one(table.definition().query());
      case BoundQuery.Filter step -> one(step.input());
      case BoundQuery.Barrier step -> one(step.input());
      case BoundQuery.Project step -> one(step.input());
      case BoundQuery.Group step -> one(step.input());
      case BoundQuery.GroupingSets step -> one(step.input());
      case BoundQuery.Windows step -> one(step.input());
      case BoundQuery.Sort step -> one(step.input());
      case BoundQuery.Distinct step -> one(step.input());
      case BoundQuery.DistinctOn step -> one(step.input());
      case BoundQuery.Limit step -> one(step.input());
      case BoundQuery.SingleRow _,
          BoundQuery.Rows _,
          BoundQuery.Scan _,
          BoundQuery.FunctionScan _,
          BoundQuery.DmlCte _,
          BoundQuery.TransitionTable _,
          BoundQuery.WorkTable _ ->
          List.of();
    };
  }

  private static List<Input> one(BoundQuery query) {
    return List.of(new Input(query, 0));
  }

  private static List<Input> both(BoundQuery left, BoundQuery right) {
    return List.of(new Input(left, 0), new Input(right, 0));
  }

  public static List<BoundExpression> expressions(BoundQuery query) {
    return switch (query) {
      case BoundQuery.Rows rows -> rows.rows().stream().flatMap(List::stream).toList();
      case BoundQuery.FunctionScan scan -> scan.calls();
      case BoundQuery.Join join -> join.condition() == null ? List.of() : List.of(join.condition());
      case BoundQuery.Filter filter -> List.of(filter.condition());
      case BoundQuery.Project project -> project.expressions();
      case BoundQuery.Group group -> {
        List<BoundExpression> all = new ArrayList<>(group.keys());
        all.addAll(group.aggregates());
        yield all;
      }
      case BoundQuery.GroupingSets group -> {
        List<BoundExpression> all = new ArrayList<>(group.keys());
        all.addAll(group.aggregates());
        yield all;
      }
      case BoundQuery.Windows windows -> List.copyOf(windows.calls());
      case BoundQuery.Sort sort -> sort.keys().stream().map(SortKey::expression).toList();
      case BoundQuery.Limit limit -> {
        List<BoundExpression> all = new ArrayList<>();
        if (limit.count() != null) {
          all.add(limit.count());
        }
        if (limit.offset() != null) {
          all.add(limit.offset());
        }
        yield all;
      }
      case BoundQuery.SingleRow _,
          BoundQuery.Scan _,
          BoundQuery.SetOperation _,
          BoundQuery.CommonTable _,
          BoundQuery.Recursion _,
          BoundQuery.DmlCte _,
          BoundQuery.TransitionTable _,
          BoundQuery.WorkTable _,
          BoundQuery.Barrier _,
          BoundQuery.Distinct _,
          BoundQuery.DistinctOn _ ->
          List.of();
    };
  }
}
