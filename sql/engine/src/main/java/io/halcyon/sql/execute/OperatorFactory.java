package io.halcyon.sql.execute;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Group;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.Conjunction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.execute.aggregate.GroupSource;
import io.halcyon.sql.execute.aggregate.GroupingSetSource;
import io.halcyon.sql.execute.aggregate.HashAggregate;
import io.halcyon.sql.execute.aggregate.WindowSource;
import io.halcyon.sql.execute.join.LateralFunctionJoin;
import io.halcyon.sql.execute.join.LateralJoin;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.execute.operator.DistinctSource;
import io.halcyon.sql.execute.operator.HashSetOperation;
import io.halcyon.sql.execute.operator.KeyChangeDetector;
import io.halcyon.sql.execute.operator.LeafSources;
import io.halcyon.sql.execute.operator.LimitSource;
import io.halcyon.sql.execute.operator.SortSource;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Creates the operator for each node of a plan. Serves one statement, on its thread.

final class OperatorFactory {
  /// A shorter scan returns its rows in a page or two.
  private static final int GATHERED_ROWS_MIN = 100;

  private final Executor executor;
  private final IdentityHashMap<PhysicalPlan, PlannedLimit> limits = Maps.fewByIdentity();

  /// The plan of a deferred limit for its latest values.
  private record PlannedLimit(List<Constant> values, PhysicalPlan plan) {}

  OperatorFactory(Executor executor) {
    this.executor = executor;
  }

  BatchSource open(PhysicalPlan plan, EvaluationContext context) {
    return switch (plan.operator()) {
      case PhysicalOperator.Source(var leaf) -> source(leaf, context);
      case PhysicalOperator.Scan scan ->
          new ScanOperators(executor, plan, context).open(scan, null);
      case PhysicalOperator.IndexUnion union ->
          BatchSources.chain(Lists.map(union.inputs(), input -> executor.open(input, context)));
      case PhysicalOperator.Append(var inputs) -> append(inputs, context);
      case PhysicalOperator.Filter(var input, var predicates, long wanted) ->
          SideEffectLimiter.apply(
              executor,
              openFor(predicates, wanted, input, context),
              rows -> filtered(rows, predicates, plan.columns(), context),
              predicates,
              wanted);
      case PhysicalOperator.Project project -> project(plan, project, context);
      case PhysicalOperator.Rearrange(var input, var places) ->
          BatchSources.mapped(
              executor.open(input, context),
              rows -> new Batch(rows.size(), Lists.map(places, rows.columns()::get)));
      case PhysicalOperator.Aggregate aggregate -> aggregate(plan, aggregate, context);
      case PhysicalOperator.GroupingSets(var input, var group) ->
          GroupingSetSource.of(
              group, executor.open(input, context), context, executor.memory(plan));
      case PhysicalOperator.Window(var input, var windows) ->
          WindowSource.of(windows, executor.open(input, context), context, executor.memory(plan));
      case PhysicalOperator.Sort(var input, var keys, long rowsMax) ->
          new SortSource(
              executor.open(input, context),
              plan.columns(),
              keys,
              plan.columns().size(),
              rowsMax,
              executor.memory(plan));
      case PhysicalOperator.Distinct(var input) -> distinct(plan, executor.open(input, context));
      case PhysicalOperator.Unique(var input, var keys) ->
          BatchSources.mapped(
              executor.open(input, context), new KeyChangeDetector(keys)::firstRowOfEachKey);
      case PhysicalOperator.Limit(var input, var bounds) -> {
        executor.locks().descend(plan, List.of(), input);
        yield new LimitSource(executor.open(input, context), bounds.offset(), bounds.count());
      }
      case PhysicalOperator.DeferredLimit limit -> deferredLimit(plan, limit, context);
      case PhysicalOperator.SetOperation set -> setOperation(plan, set, context);
      case PhysicalOperator.CommonTableScan scan ->
          executor.withQueries().open(plan, scan, context);
      case PhysicalOperator.RecursiveUnion union ->
          executor.withQueries().open(plan, union, context);
      case PhysicalOperator.Lock lock -> executor.locks().open(plan, lock, context);
      case PhysicalOperator.HashJoin join -> new JoinOperators(executor, plan, context).open(join);
      case PhysicalOperator.ShardFragment _ -> atShards(plan, null, context);
      case PhysicalOperator.ShardJoin _ ->
          throw new IllegalStateException("a shard join runs only within its fragment");
      case PhysicalOperator.MergeJoin join -> new JoinOperators(executor, plan, context).open(join);
      case PhysicalOperator.LateralJoin(var input, var join)
          when LateralFunctionJoin.supports(join) && !executor.isRowByRow() ->
          lateralFunctions(
              executor.inCallOrder(
                  executor.open(input, context), UserCalls.expressionsOf(join.right())),
              join,
              context);
      case PhysicalOperator.LateralJoin(var input, var join) -> lateral(input, join, context);
      case PhysicalOperator.TopNJoin join -> new TopNOperators(executor, context).open(join);
      case PhysicalOperator.TopNDriver driver -> new TopNOperators(executor, context).open(driver);
      case PhysicalOperator.TopNGroups groups -> new TopNOperators(executor, context).open(groups);
    };
  }

  /// Opens the input of expressions. A decorrelated subquery runs once for each batch, so the pages
  /// of a long scan are coalesced into full batches for it.
  private BatchSource openFor(
      List<BoundExpression> expressions,
      long rowsWanted,
      PhysicalPlan input,
      EvaluationContext context) {
    BatchSource rows = executor.open(input, context);
    boolean gathers =
        input.rows() > GATHERED_ROWS_MIN
            && rowsWanted == Long.MAX_VALUE
            && input.operator() instanceof PhysicalOperator.Scan scan
            && scan.access().lock() == null
            && !executor.isRowByRow()
            && Lists.any(expressions, each -> !Conjuncts.movable(each))
            && expressions.stream().allMatch(DeterminismAnalyzer::isDeterministic);
    return gathers ? BatchSources.coalesced(rows, input.columns()) : rows;
  }

  private BatchSource lateral(PhysicalPlan input, BoundQuery.Join join, EvaluationContext context) {
    List<BoundExpression> condition = Conjuncts.of(join.condition());
    boolean testsInOrder = executor.callOrder().mattersTo(condition);
    return new LateralJoin(
        executor.inCallOrder(executor.open(input, context), UserCalls.expressionsOf(join.right())),
        rows -> {
          IntFunction<BatchSource> rights =
              executor.subplans(context).lateral(join.right(), rows, context);
          return testsInOrder ? row -> executor.inCallOrder(rights.apply(row), condition) : rights;
        },
        join,
        context);
  }

  private BatchSource lateralFunctions(
      BatchSource left, BoundQuery.Join join, EvaluationContext context) {
    PhysicalPlan scan = executor.optimizer().subquery(join.right(), false, context);
    BatchSource joined =
        new LateralFunctionJoin(
            left,
            join,
            context,
            (calls, rows) ->
                executor.report(
                    scan,
                    profile -> {
                      for (int call = 0; call < calls; call++) {
                        profile.asked();
                      }
                      profile.gave(rows, 0);
                    }));
    return filtered(joined, Conjuncts.of(join.condition()), join.columns(), context);
  }

  private BatchSource source(BoundQuery leaf, EvaluationContext context) {
    return switch (leaf) {
      case BoundQuery.SingleRow _ -> BatchSource.of(Batch.SINGLE_ROW);
      case BoundQuery.Rows rows ->
          LeafSources.values(rows, executor.isRowByRow(), executor.callOrder().rowByRow(), context);
      case BoundQuery.FunctionScan scan ->
          BatchSources.lazily(() -> LeafSources.functions(scan, context));
      case BoundQuery.WorkTable rows -> executor.withQueries().open(rows);
      case BoundQuery.TransitionTable given -> BatchSources.of(given.rows());
      case BoundQuery.DmlCte rows ->
          BatchSources.lazily(() -> executor.cteDmlExecutor().rows(rows));
      default -> throw new IllegalArgumentException("not a leaf: " + leaf.getClass());
    };
  }

  private BatchSource append(List<PhysicalPlan> inputs, EvaluationContext context) {
    List<BatchSource> sources = new ArrayList<>();
    for (PhysicalPlan input : inputs) {
      sources.add(
          sources.isEmpty()
              ? executor.open(input, context)
              : BatchSources.lazily(() -> executor.open(input, context)));
    }
    return BatchSources.chain(sources);
  }

  private static BatchSource filtered(
      BatchSource rows,
      List<BoundExpression> conditions,
      List<BoundQuery.OutputColumn> columns,
      EvaluationContext context) {
    if (conditions.isEmpty()) {
      return rows;
    }
    Conjunction compiled = Conjunction.folded(conditions, columns.size(), context);
    return BatchSources.evaluated(
        rows, batch -> compiled.filter(batch, context), conditions, columns);
  }

  private BatchSource project(
      PhysicalPlan plan, PhysicalOperator.Project project, EvaluationContext context) {
    if (project.predicates().isEmpty()) {
      executor.locks().descend(plan, project.expressions(), project.input());
    }
    BatchSource input =
        BatchSources.sliced(
            openFor(project.expressions(), project.rowsWanted(), project.input(), context));
    int width = project.input().columns().size();
    List<CompiledExpression> compiled =
        Lists.map(project.expressions(), each -> CompiledExpression.folded(each, width, context));
    UnaryOperator<Batch> computed =
        rows -> new Batch(rows.size(), Lists.map(compiled, each -> each.evaluate(rows, context)));
    return SideEffectLimiter.apply(
        executor,
        input,
        rows ->
            filtered(
                BatchSources.evaluated(rows, computed, project.expressions(), plan.columns()),
                project.predicates(),
                plan.columns(),
                context),
        project.expressions(),
        project.rowsWanted());
  }

  private BatchSource aggregate(
      PhysicalPlan plan, PhysicalOperator.Aggregate aggregate, EvaluationContext context) {
    Group group = aggregate.group();
    PhysicalPlan input = aggregate.input();
    if (aggregate.atShards()) {
      GroupStates states =
          new GroupStates(group.keys(), group.aggregates(), input.columns().size(), context);
      BatchSource rows = atShards(input, states, context);
      return new HashAggregate(
          group.columns(),
          BatchSources.types(input.columns()),
          states,
          executor.instrumented(input, rows),
          executor.memory(plan));
    }
    BatchSource rows =
        executor.inCallOrder(executor.open(input, context), QueryParts.expressions(group));
    return GroupSource.of(
        group,
        VolatileCalls.in(group.aggregates()).mayInteract()
            ? BatchSources.sliced(rows, () -> 1)
            : rows,
        context,
        executor.memory(plan));
  }

  /// Opens a scan or a fragment.
  ///
  /// @param groups receives the partial aggregates of shards; null if the rows are not aggregated
  private BatchSource atShards(
      PhysicalPlan plan, @Nullable GroupStates groups, EvaluationContext context) {
    if (plan.operator() instanceof PhysicalOperator.ShardFragment fragment) {
      return fragment.fallback() == null
          ? executor.instrumented(fragment.input(), atShards(fragment.input(), groups, context))
          : new FragmentSource(executor, plan, groups, context);
    }
    return new ScanOperators(executor, plan, context)
        .open((PhysicalOperator.Scan) plan.operator(), groups);
  }

  private BatchSource distinct(PhysicalPlan plan, BatchSource rows) {
    return new DistinctSource(rows, BatchSources.types(plan.columns()), executor.memory(plan));
  }

  private BatchSource setOperation(
      PhysicalPlan plan, PhysicalOperator.SetOperation set, EvaluationContext context) {
    BatchSource rows =
        new HashSetOperation(
            executor.open(set.left(), context),
            executor.open(set.right(), context),
            new HashSetOperation.Kind(
                BatchSources.types(plan.columns()), set.intersect(), set.all()),
            executor.memory(plan));
    return set.all() ? rows : distinct(plan, rows);
  }

  private BatchSource deferredLimit(
      PhysicalPlan plan, PhysicalOperator.DeferredLimit deferred, EvaluationContext context) {
    BoundQuery.Limit limit = deferred.limit();
    Constant offset =
        bound(limit.offset(), SqlState.INVALID_ROW_COUNT_IN_OFFSET, "OFFSET", context);
    Constant count = bound(limit.count(), SqlState.INVALID_ROW_COUNT_IN_LIMIT, "LIMIT", context);
    List<Constant> values = List.of(offset, count);
    PlannedLimit latest = limits.get(plan);
    PhysicalPlan planned =
        latest != null && latest.values.equals(values)
            ? latest.plan
            : executor
                .optimizer()
                .once(
                    new BoundQuery.Limit(limit.input(), count, offset), deferred.needed(), context);
    limits.put(plan, new PlannedLimit(values, planned));
    executor.report(plan, profile -> profile.replacedBy(planned));
    executor.locks().descend(plan, List.of(), planned);
    return executor.open(planned, context);
  }

  private static Constant bound(
      @Nullable BoundExpression bound, String sqlState, String clause, EvaluationContext context) {
    Object value = bound == null ? null : CompiledExpression.value(bound, context);
    if (value instanceof Long rows && rows < 0) {
      throw new SqlError(sqlState, clause + " must not be negative");
    }
    return new Constant(new Position(0), Types.INT8, -1, value);
  }
}
