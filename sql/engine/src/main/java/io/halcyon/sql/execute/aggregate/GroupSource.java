package io.halcyon.sql.execute.aggregate;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;

/// Chooses the aggregation operator. Hash aggregation is used if the aggregates can consume rows
/// one by one, so that only their states are stored. Ordered and `DISTINCT` aggregates need
/// sort-based aggregation. Stateless.
public final class GroupSource {
  private GroupSource() {}

  public static BatchSource of(
      BoundQuery.Group group, BatchSource input, EvaluationContext context, OperatorMemory memory) {
    if (!GroupStates.streams(group)) {
      return sortBased(group, input, context, memory);
    }
    int width = group.input().columns().size();
    GroupStates states = new GroupStates(group.keys(), group.aggregates(), width, context);
    return new HashAggregate(
        group.columns(), BatchSources.types(group.input().columns()), states, input, memory);
  }

  /// Opens a sort-based aggregation over only the referenced columns. Other columns would use
  /// memory even if they are NULL.
  private static BatchSource sortBased(
      BoundQuery.Group group, BatchSource input, EvaluationContext context, OperatorMemory memory) {
    List<BoundExpression> looking = new ArrayList<>(group.keys());
    looking.addAll(group.aggregates());
    if (!looking.stream().allMatch(Conjuncts::movable)) {
      return new SortAggregate(group, input, context, memory);
    }
    BitSet needed = new BitSet();
    looking.forEach(expression -> Conjuncts.columns(expression, needed));
    List<Integer> ordinals = needed.stream().boxed().toList();
    List<OutputColumn> columns = ordinals.stream().map(group.input().columns()::get).toList();
    UnaryOperator<BoundExpression> narrowed =
        expression ->
            Conjuncts.substitute(
                expression,
                ordinal -> {
                  int place = ordinals.indexOf(ordinal);
                  OutputColumn column = columns.get(place);
                  return new BoundExpression.Column(
                      expression.at(),
                      column.type(),
                      column.modifier(),
                      0,
                      place,
                      "",
                      column.name());
                });
    BoundQuery.Group narrow =
        new BoundQuery.Group(
            new BoundQuery.Rows(columns, List.of()),
            group.columns(),
            group.keys().stream().map(narrowed).toList(),
            group.aggregates().stream()
                .map(narrowed)
                .map(BoundExpression.Aggregate.class::cast)
                .toList());
    BatchSource rows =
        BatchSources.mapped(
            input,
            batch -> new Batch(batch.size(), ordinals.stream().map(batch.columns()::get).toList()));
    return new SortAggregate(narrow, rows, context, memory);
  }
}
