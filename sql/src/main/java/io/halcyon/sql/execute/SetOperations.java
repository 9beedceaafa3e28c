package io.halcyon.sql.execute;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.access.Ranking;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/// `UNION`, `INTERSECT` and `EXCEPT`. Stateless.
final class SetOperations {
  private SetOperations() {}

  static Opened open(
      Executor executor, BoundQuery.SetOperation set, Request request, EvaluationContext context) {
    int width = set.columns().size();
    List<BoundExpression> moved = request.conditions().stream().filter(Conjuncts::movable).toList();
    List<BoundExpression> kept =
        request.conditions().stream().filter(c -> !Conjuncts.movable(c)).toList();
    boolean appends = set.operator() == Query.SetOperator.UNION && set.all() && kept.isEmpty();
    Request below =
        (appends ? Request.of(request.needed()) : Request.all(width)).withConditions(moved);
    Ranking first = appends ? FirstJoined.within(request.ranking(), 0, width) : null;
    Function<BoundQuery, BatchSource> open =
        side ->
            first == null
                ? executor.open(side, below, context).rows()
                : new FirstJoined(executor, context)
                    .of(new Joins.Side(side, moved, below.needed()), first);
    BatchSource left = open.apply(set.left());
    List<SqlType> types = set.columns().stream().map(OutputColumn::type).toList();
    List<Integer> columns = IntStream.range(0, width).boxed().toList();
    MemoryBudget budget = executor.budget();
    BatchSource rows;
    if (executor.recorder() != null && set.operator() == Query.SetOperator.UNION) {
      // Known before the first has ended.
      open.apply(set.right()).close();
    }
    if (set.operator() == Query.SetOperator.UNION) {
      BatchSource both =
          Sources.chain(List.of(left, Sources.lazily(() -> open.apply(set.right()))));
      rows = set.all() ? both : new DistinctSource(both, columns, types, false, executor.memory());
    } else {
      BatchSource right = open.apply(set.right());
      boolean intersect = set.operator() == Query.SetOperator.INTERSECT;
      BatchSource found =
          Sources.lazily(() -> matched(left, right, types, intersect, set.all(), budget));
      rows =
          set.all() ? found : new DistinctSource(found, columns, types, false, executor.memory());
    }
    return Opened.unsorted(Executor.filtered(rows, kept, width, context));
  }

  /// Returns the rows of the left that the right has (or has not). With `all`, a row of the right
  /// counts for one of the left.
  private static BatchSource matched(
      BatchSource left,
      BatchSource right,
      List<SqlType> types,
      boolean wanted,
      boolean all,
      MemoryBudget budget) {
    Map<GroupKey, Integer> counts = new HashMap<>();
    for (Batch rows : Sources.all(right, budget)) {
      for (int row = 0; row < rows.size(); row++) {
        counts.merge(GroupKey.of(types, rows.row(row)), 1, Integer::sum);
      }
    }
    return Sources.mapped(
        left,
        rows -> {
          int[] kept = new int[rows.size()];
          int count = 0;
          for (int row = 0; row < rows.size(); row++) {
            GroupKey key = GroupKey.of(types, rows.row(row));
            int others = counts.getOrDefault(key, 0);
            if (all && others > 0) {
              counts.put(key, others - 1);
            }
            if (others > 0 == wanted) {
              kept[count++] = row;
            }
          }
          return rows.select(kept, count);
        });
  }
}
