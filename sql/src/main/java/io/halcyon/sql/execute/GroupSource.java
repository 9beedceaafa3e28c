package io.halcyon.sql.execute;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.memory.OperatorMemory;

/// Groups rows and aggregates over them. Where each row can be taken in by itself, only the states
/// of the aggregates are kept; an aggregate that wants its rows in an order, or distinct, keeps
/// them all. Stateless.
final class GroupSource {
  private GroupSource() {}

  static BatchSource of(
      BoundQuery.Group group, BatchSource input, EvaluationContext context, OperatorMemory memory) {
    if (!GroupStates.streams(group)) {
      return new KeptGroups(group, input, context, memory);
    }
    int width = group.input().columns().size();
    GroupStates states = new GroupStates(group.keys(), group.aggregates(), width, context);
    return new StreamedGroups(
        group.columns(), HashJoin.types(group.input().columns()), states, input, memory);
  }
}
