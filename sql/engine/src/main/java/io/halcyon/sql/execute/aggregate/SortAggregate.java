package io.halcyon.sql.execute.aggregate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.aggregate.Aggregates;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Aggregate;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.Spool;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Sort-based aggregation, for aggregates that are ordered, are `DISTINCT` or retain all their
/// rows. It makes one pass for each required order. Between passes, the input rows and the results
/// so far are spooled, on disk if necessary. Groups are returned in key order. Owned by one thread.
final class SortAggregate implements BatchSource {
  private final BoundQuery.Group group;
  private final BatchSource input;
  private final EvaluationContext context;
  private final OperatorMemory memory;
  private final List<Spool> spools = new ArrayList<>();
  // The columns of the results so far, and the position of each query column among them.
  private final List<OutputColumn> columns;
  private final int[] places;
  private @Nullable BatchSource groups;

  /// @param filter selects the rows for which the sort keys are computed; null for all rows
  /// @param onlyAggregate the index of the only aggregate that may use this pass; -1 if it can be
  ///   shared
  private record Pass(List<SortKey> order, @Nullable BoundExpression filter, int onlyAggregate) {
    static final Pass UNORDERED = new Pass(List.of(), null, -1);
  }

  SortAggregate(
      BoundQuery.Group group, BatchSource input, EvaluationContext context, OperatorMemory memory) {
    this.group = group;
    this.input = input;
    this.context = context;
    this.memory = memory;
    this.columns = new ArrayList<>(group.columns().subList(0, group.keys().size()));
    this.places = IntStream.range(0, group.columns().size()).toArray();
  }

  /// Returns the indexes of the aggregates of each pass.
  private static Map<Pass, List<Integer>> passes(List<Aggregate> aggregates) {
    Map<Pass, List<Integer>> passes = new LinkedHashMap<>();
    List<Integer> anywhere = new ArrayList<>();
    for (int i = 0; i < aggregates.size(); i++) {
      Aggregate aggregate = aggregates.get(i);
      List<SortKey> order = SortedAggregateState.order(aggregate);
      List<SqlType> types = Lists.map(aggregate.arguments(), BoundExpression::type);
      if (order.isEmpty()
          && Aggregates.merges(aggregate.function(), types)
          && Conjuncts.movable(aggregate)) {
        anywhere.add(i);
      } else {
        // Each aggregate draws its own random numbers.
        Pass pass =
            order.stream().allMatch(key -> AddedColumns.isColumn(key.expression()))
                ? new Pass(order, null, -1)
                : new Pass(order, aggregate.filter(), Conjuncts.movable(aggregate) ? -1 : i);
        passes.computeIfAbsent(pass, _ -> new ArrayList<>()).add(i);
      }
    }
    // The unordered pass runs last, so its results are not spooled. They are often arrays of rows,
    // which cannot spill.
    List<Integer> unordered = passes.remove(Pass.UNORDERED);
    if (unordered != null) {
      passes.put(Pass.UNORDERED, unordered);
    }
    passes.values().iterator().next().addAll(anywhere);
    return passes;
  }

  @Override
  public @Nullable Batch next() {
    if (groups == null) {
      begin();
    }
    Batch found = Objects.requireNonNull(groups).next();
    if (found == null) {
      close();
    }
    return found;
  }

  /// Runs all passes except the last, which runs as its results are consumed.
  private void begin() {
    Map<Pass, List<Integer>> passes = passes(group.aggregates());
    List<OutputColumn> given = group.input().columns();
    AddedColumns keyed = new AddedColumns(input, given, given.size(), context);
    List<SortKey> keys = keyed.grouping(group.keys());
    Spool rows = passes.size() > 1 ? spooled(keyed.rows(), keyed.types()) : null;
    Spool earlier = null;
    for (Map.Entry<Pass, List<Integer>> pass : passes.entrySet()) {
      if (groups != null) {
        Spool all = spooled(groups, BatchSources.types(columns));
        if (earlier != null) {
          earlier.close();
        }
        earlier = all;
      }
      AddedColumns added =
          new AddedColumns(
              rows == null ? keyed.rows() : rows.read(), keyed.columns(), given.size(), context);
      List<SortedAggregateState> aggregates =
          aggregates(pass.getKey(), pass.getValue(), added, keys);
      groups =
          new StreamAggregate(
              added.rows(),
              keys,
              aggregates,
              earlier == null ? null : earlier.read(),
              List.copyOf(columns));
    }
    groups = BatchSources.rearranged(Objects.requireNonNull(groups), places);
  }

  private Spool spooled(BatchSource rows, List<SqlType> types) {
    spools.add(new Spool(types, memory.another()));
    return spools.getLast().fill(rows);
  }

  /// Sorts the rows for a pass, and adds the columns that its aggregates read.
  private List<SortedAggregateState> aggregates(
      Pass pass, List<Integer> numbers, AddedColumns rows, List<SortKey> keys) {
    int early = rows.filter(pass.filter());
    rows.sort(keys, Lists.map(pass.order(), key -> rows.place(key, early)), memory.another());
    List<SortedAggregateState> aggregates = new ArrayList<>();
    for (int number : numbers) {
      Aggregate aggregate = group.aggregates().get(number);
      int filter =
          Objects.equals(aggregate.filter(), pass.filter())
              ? early
              : rows.filter(aggregate.filter());
      aggregates.add(new SortedAggregateState(aggregate, filter, rows, context, memory.another()));
      places[keys.size() + number] = columns.size();
      columns.add(group.columns().get(keys.size() + number));
    }
    return aggregates;
  }

  @Override
  public void close() {
    input.close();
    if (groups != null) {
      groups.close();
    }
    groups = BatchSources.of(List.of());
    spools.forEach(Spool::close);
  }
}
