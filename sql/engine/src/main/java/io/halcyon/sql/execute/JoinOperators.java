package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.Conjunction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.ExecutorState;
import io.halcyon.sql.execute.join.HashJoin;
import io.halcyon.sql.execute.join.JoinSpec;
import io.halcyon.sql.execute.join.MergeJoin;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.execute.operator.ReadAhead;
import io.halcyon.sql.execute.operator.SharedSpool;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.plan.physical.Binding;
import io.halcyon.sql.plan.physical.JoinCondition;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.plan.physical.Restriction;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Opens the hash or merge join of a plan node.

record JoinOperators(Executor executor, PhysicalPlan plan, EvaluationContext context) {
  BatchSource open(PhysicalOperator.MergeJoin join) {
    JoinSpec spec =
        spec(join.kind(), Layout.whole(join.left()), Layout.whole(join.right()), join.condition());
    return new MergeJoin(
        spec,
        join.key(),
        executor.inCallOrder(executor.open(join.left(), context), join.condition().residual()),
        executor.inCallOrder(executor.open(join.right(), context), join.condition().residual()),
        context,
        executor.memory(plan));
  }

  BatchSource open(PhysicalOperator.HashJoin join) {
    Supplier<BatchSource> lefts =
        () ->
            executor.inCallOrder(executor.open(join.left(), context), join.condition().residual());
    Supplier<BatchSource> rights = () -> executor.open(join.right(), context);
    CallOrder order = executor.callOrder();
    if (!order.changesSettings(join.right()) || order.changesSettings(join.left())) {
      return open(join, lefts.get(), rights);
    }
    // The input that changes settings goes first, so that the other is read with them.
    SharedSpool first =
        new SharedSpool(
            BatchSources.lazily(rights),
            BatchSources.types(join.right().columns()),
            executor.memory(plan));
    executor.budget().onClose(first::close);
    return open(
        join,
        BatchSources.lazily(() -> {
          first.drain();
          return lefts.get();
        }),
        first::read);
  }

  /// Joins the given rows instead of the plan's inputs.
  BatchSource open(
      PhysicalOperator.HashJoin join, BatchSource lefts, Supplier<BatchSource> rights) {
    JoinCondition condition = join.condition();
    int leftWidth = join.left().columns().size();
    BitSet used = join.used();
    // Searches and subqueries were planned for the columns in their original positions.
    boolean narrows =
        condition.search() == null && condition.residual().stream().allMatch(Conjuncts::movable);
    Layout left = narrows ? Layout.of(join.left(), used, 0) : Layout.whole(join.left());
    Layout right = narrows ? Layout.of(join.right(), used, leftWidth) : Layout.whole(join.right());
    List<Integer> places = new ArrayList<>(left.kept);
    if (join.kind().pairs()) {
      right.kept.forEach(index -> places.add(leftWidth + index));
    }
    return BatchSources.widened(
        hash(join, left, right, left.narrow(lefts), _ -> right.narrow(rights.get())),
        places,
        plan.columns());
  }

  private BatchSource hash(
      PhysicalOperator.HashJoin join,
      Layout left,
      Layout right,
      BatchSource lefts,
      HashJoin.Inner all) {
    JoinSpec spec = spec(join.kind(), left, right, join.condition());
    OperatorMemory memory = executor.memory(plan);
    Restriction restriction = join.restriction();
    if (restriction == null) {
      return new HashJoin(spec, lefts, all, null, context, memory)
          .sharing(executor.withQueries().keptTable(plan, join));
    }
    List<Binding> bindings =
        Lists.map(
            restriction.bindings(),
            each -> new Binding(each.target(), each.summary(), left.remap(each.source())));
    if (restriction.isLookup()) {
      HashJoin.Inner matches =
          rows ->
              right.narrow(
                  executor.open(
                      restriction.plan(), RuntimeValues.bind(bindings, List.of(rows), context)));
      boolean gathers =
          restriction.mode() == Restriction.Mode.GATHERED_LOOKUP && !executor.isRowByRow();
      BatchSource batches = BatchSources.sliced(lefts);
      return new HashJoin(
          spec,
          gathers ? BatchSources.coalesced(batches, spec.leftColumns()) : batches,
          all,
          new HashJoin.Lookup(matches, restriction.leftRowsMax()),
          context,
          memory);
    }
    ReadAhead ahead =
        new ReadAhead(
            lefts, executor.isRowByRow() ? 0 : restriction.leftRowsMax(), executor.budget());
    HashJoin.Inner filtered =
        first -> {
          EvaluationContext bound =
              ahead.isComplete() ? runtimeFilter(bindings, ahead.rowsFrom(first)) : null;
          return bound == null || !RuntimeValues.fitRequest(bindings, bound)
              ? all.apply(first)
              : right.narrow(executor.open(restriction.plan(), bound));
        };
    return new HashJoin(spec, ahead, filtered, null, context, memory);
  }

  /// Returns null if a value cannot be computed; the join may not need it.
  private @Nullable EvaluationContext runtimeFilter(List<Binding> bindings, List<Batch> rows) {
    try {
      return RuntimeValues.bind(bindings, rows, context);
    } catch (SqlError e) {
      if (!e.isOfValue()) {
        throw e;
      }
      return null;
    }
  }

  private JoinSpec spec(JoinKind kind, Layout left, Layout right, JoinCondition condition) {
    Remapped remapped =
        context.executorState().get(REMAPPED, condition, _ -> remapped(left, right, condition));
    if (!remapped.left.equals(left.kept) || !remapped.right.equals(right.kept)) {
      remapped = remapped(left, right, condition);
    }
    return new JoinSpec(
        kind,
        Lists.map(left.kept, left.all::get),
        Lists.map(right.kept, right.all::get),
        Lists.map(
            remapped.leftKeys, key -> CompiledExpression.folded(key, left.kept.size(), context)),
        Lists.map(
            remapped.rightKeys, key -> CompiledExpression.folded(key, right.kept.size(), context)),
        Lists.map(condition.keys(), JoinKey::type),
        remapped.residual.isEmpty()
            ? null
            : Conjunction.folded(remapped.residual, left.kept.size() + right.kept.size(), context),
        condition.search(),
        executor.isRowByRow() && executor.callOrder().mattersTo(condition.residual())
            ? 1
            : Batch.ROWS);
  }

  /// A join's condition over the columns `left` and `right` of its inputs.
  private record Remapped(
      List<Integer> left,
      List<Integer> right,
      List<BoundExpression> leftKeys,
      List<BoundExpression> rightKeys,
      List<BoundExpression> residual) {}

  private static final ExecutorState.Kind<JoinCondition, Remapped> REMAPPED =
      new ExecutorState.Kind<>(condition ->
          ExecutorState.nodes(condition.equalities()) + ExecutorState.nodes(condition.residual()));

  private static Remapped remapped(Layout left, Layout right, JoinCondition condition) {
    int leftWidth = left.all.size();
    BoundExpression residual = Conjuncts.allOrNull(condition.residual());
    if (residual != null && !(left.isWhole() && right.isWhole())) {
      residual =
          BoundTrees.remap(
              residual,
              index ->
                  index < leftWidth
                      ? left.kept.indexOf(index)
                      : left.kept.size() + right.kept.indexOf(index - leftWidth));
    }
    return new Remapped(
        left.kept,
        right.kept,
        Lists.map(condition.keys(), key -> left.remap(key.left())),
        Lists.map(condition.keys(), key -> right.remap(key.right())),
        residual == null ? List.of() : Conjuncts.of(residual));
  }

  /// The columns of an input that the join holds and copies.
  private record Layout(List<OutputColumn> all, List<Integer> kept) {
    static Layout whole(PhysicalPlan input) {
      return new Layout(
          input.columns(), IntStream.range(0, input.columns().size()).boxed().toList());
    }

    static Layout of(PhysicalPlan input, BitSet used, int first) {
      return new Layout(
          input.columns(),
          used.get(first, first + input.columns().size()).stream().boxed().toList());
    }

    boolean isWhole() {
      return kept.size() == all.size();
    }

    BoundExpression remap(BoundExpression expression) {
      return BoundTrees.remap(expression, kept::indexOf);
    }

    BatchSource narrow(BatchSource rows) {
      return isWhole()
          ? rows
          : BatchSources.mapped(
              rows, batch -> new Batch(batch.size(), Lists.map(kept, batch.columns()::get)));
    }
  }
}
