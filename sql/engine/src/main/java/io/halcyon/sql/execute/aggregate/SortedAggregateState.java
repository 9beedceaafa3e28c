package io.halcyon.sql.execute.aggregate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.aggregate.Accumulator;
import io.halcyon.sql.aggregate.Aggregates;
import io.halcyon.sql.aggregate.OrderedSets;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.execute.operator.KeyChangeDetector;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.PagedSpool;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Computes one aggregate over consecutive groups whose rows arrive in the order that it requires.
/// For a `DISTINCT` aggregate, equal rows are adjacent. Owned by one thread.
final class SortedAggregateState implements AutoCloseable {
  private final BoundExpression.Aggregate aggregate;
  private final EvaluationContext context;
  private final int filter;
  private final List<SortKey> arguments;
  // The direct arguments as columns, if they use grouping keys; otherwise empty.
  private final List<SortKey> directColumns;
  private final @Nullable Object[] direct;
  private final @Nullable KeyChangeDetector distinct;
  private final boolean skipsNulls;
  private final OperatorMemory memory;
  // The rows of an ordered-set aggregate (`WITHIN GROUP`), which has no accumulator.
  private final @Nullable PagedSpool set;
  private @Nullable Accumulator state;
  // The peak memory of an accumulator so far.
  private long keptBytes;

  /// @param filter the boolean column that selects the rows to aggregate, or {@link
  ///   Batch#NO_COLUMN}
  /// @param rows receives a column for each argument
  SortedAggregateState(
      BoundExpression.Aggregate aggregate,
      int filter,
      AddedColumns rows,
      EvaluationContext context,
      OperatorMemory memory) {
    this.aggregate = aggregate;
    this.context = context;
    this.filter = filter;
    this.memory = memory;
    this.arguments = Lists.map(aggregate.arguments(), each -> rows.column(each, filter));
    boolean ofKeys =
        Lists.any(
            aggregate.direct(),
            each -> !OuterReferences.columns(BoundTrees.raise(each, 1)).isEmpty());
    this.directColumns =
        ofKeys
            ? Lists.map(aggregate.direct(), each -> rows.column(each, Batch.NO_COLUMN))
            : List.of();
    this.direct = new @Nullable Object[aggregate.direct().size()];
    this.distinct = aggregate.distinct() ? new KeyChangeDetector(arguments) : null;
    boolean ofSet = aggregate.function().kind() != Function.Kind.AGGREGATE;
    this.set = ofSet ? new PagedSpool(types(aggregate.arguments()), memory.another()) : null;
    this.skipsNulls = ofSet && OrderedSets.skipsNulls(aggregate.function());
  }

  private static List<SqlType> types(List<BoundExpression> values) {
    return Lists.map(values, BoundExpression::type);
  }

  /// Returns the order in which an aggregate needs the rows of a group; empty for input order.
  static List<SortKey> order(BoundExpression.Aggregate aggregate) {
    List<SortKey> order = new ArrayList<>(aggregate.order());
    for (BoundExpression argument :
        aggregate.distinct() ? aggregate.arguments() : List.<BoundExpression>of()) {
      if (order.stream().noneMatch(key -> key.expression().equals(argument))) {
        order.add(new SortKey(argument, false, false));
      }
    }
    return order;
  }

  /// Adds the next rows of the current group.
  void add(Batch rows, int from, int to) {
    for (int i = 0; i < directColumns.size() && from < to; i++) {
      direct[i] = rows.columns().get(RowOrder.column(directColumns.get(i))).get(from);
    }
    Vector first = skipsNulls ? rows.columns().get(RowOrder.column(arguments.getFirst())) : null;
    int[] chosen = rows.passing(filter, from, to);
    int count = 0;
    for (int row : chosen) {
      if ((first == null || !first.isNull(row))
          && (distinct == null || distinct.advance(rows, row))) {
        chosen[count++] = row;
      }
    }
    if (count == 0) {
      return;
    }
    Vector[] values = new Vector[arguments.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = rows.columns().get(RowOrder.column(arguments.get(i))).select(chosen, count);
    }
    if (set != null) {
      set.add(new Batch(count, List.of(values)));
    } else {
      state().addAll(values, count);
      keep(state().keptBytes());
    }
  }

  private void keep(long bytes) {
    long more = bytes - keptBytes;
    if (more > 0) {
      keptBytes = bytes;
      if (!memory.offer(more)) {
        memory.overdraw(more);
      }
    }
  }

  private Accumulator state() {
    if (state == null) {
      state = Aggregates.accumulator(call());
    }
    return state;
  }

  private Aggregates.Call call() {
    for (int i = 0; i < direct.length && directColumns.isEmpty(); i++) {
      direct[i] = CompiledExpression.value(aggregate.direct().get(i), context);
    }
    return new Aggregates.Call(
        aggregate.function(),
        types(aggregate.arguments()),
        types(aggregate.direct()),
        direct,
        set == null ? null : RowOrder.rows(aggregate.order()),
        aggregate.type(),
        context.session());
  }

  /// Returns the result for the current group, and resets the state for the next.
  @Nullable Object finish() {
    Object value = set == null ? state().result() : OrderedSets.of(call(), set.rows());
    state = null;
    if (set != null) {
      set.close();
    }
    if (distinct != null) {
      distinct.restart();
    }
    return value;
  }

  @Override
  public void close() {
    state = null;
    if (set != null) {
      set.close();
    }
    memory.close();
  }
}
