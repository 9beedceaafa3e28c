package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.access.Ranking;
import io.halcyon.sql.access.Tables;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundExpression.Subquery.SubqueryKind;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.bind.SortKey;
import io.halcyon.sql.bind.VolatileCalls;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.plan.PlanNode;
import io.halcyon.sql.plan.PlanRecorder;
import io.halcyon.sql.session.SessionContext;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Opens queries: turns their steps into sources of batches, and on the way moves conditions to
/// where rows come from, asks tables only for columns that are looked at, and chooses how to read
/// and to join. Serves one statement, on its thread.
public final class Executor implements EvaluationContext.Subqueries {
  private final Tables tables;
  private final MemoryBudget budget;
  private final WithQueries withQueries = new WithQueries(this);
  private final Subplans subplans = new Subplans(this, withQueries::changeByRound);
  private final LockRows locks = new LockRows(this);
  private @Nullable PlanRecorder recorder;
  // How many stand above what is being opened.
  private int limits;
  private boolean begun;
  private boolean rowByRow;
  private ChangedRows changes =
      changed -> {
        throw new IllegalStateException("a query that changes rows: " + changed.name());
      };

  /// Makes the changes within a statement's `WITH`.
  public interface ChangedRows {
    /// Returns what a change returns; makes it if it was not made yet.
    BatchSource rows(BoundQuery.Changed changed);
  }

  public Executor(Tables tables, MemoryBudget budget) {
    this(tables, budget, null);
  }

  /// @param budget asked before each batch of each step whether the statement is to go on
  /// @param recorder takes down what is opened; null if nobody wants to know
  public Executor(Tables tables, MemoryBudget budget, @Nullable PlanRecorder recorder) {
    this.tables = tables;
    this.budget = budget;
    this.recorder = recorder;
  }

  /// Says who makes the changes within the statement's `WITH`.
  public void makeChanges(ChangedRows by) {
    changes = by;
  }

  /// Returns an executor of queries that read no tables.
  public static Executor withoutTables() {
    return new Executor(Tables.NONE, MemoryBudget.alone(1L << 30));
  }

  /// Returns a context for expressions that read no tables and have no parameters.
  public static EvaluationContext contextWithoutTables(SessionContext session) {
    return withoutTables().context(session, List.of());
  }

  /// Returns the context in which the statement's expressions are evaluated.
  public EvaluationContext context(SessionContext session, List<@Nullable Object> parameters) {
    return new EvaluationContext(session, parameters, this, List.of(), budget);
  }

  /// Returns all rows of a query, a batch at a time, all of them kept.
  public List<Batch> all(BoundQuery query, EvaluationContext context) {
    return Sources.all(open(query, context), budget);
  }

  /// Returns all rows of a query as one batch.
  public Batch whole(BoundQuery query, EvaluationContext context) {
    return Sources.whole(open(query, context), query.columns(), budget);
  }

  /// Opens a query.
  public BatchSource open(BoundQuery query, EvaluationContext context) {
    // The first is the statement's own, and contains those that follow.
    rowByRow |= !begun && VolatileCalls.in(query).shareState(_ -> false);
    begun = true;
    return open(query, Request.all(query.columns().size()), context).rows();
  }

  /// Opens a query whose volatile calls for a row are made only when that row is asked for.
  public BatchSource openRowByRow(BoundQuery query, EvaluationContext context) {
    rowByRow = true;
    return open(query, context);
  }

  /// Opens a query whose volatile calls are made a row at a time, and gathers its rows to batches.
  public BatchSource openInRowOrder(BoundQuery query, EvaluationContext context) {
    return Sources.gathered(openRowByRow(query, context), query.columns());
  }

  /// Returns whether each step with volatile calls passes on a row before it takes the next.
  boolean isRowByRow() {
    return rowByRow;
  }

  /// Returns the input of a step that reads all of it: row by row if its calls may interact.
  private BatchSource inputOf(BatchSource rows, List<? extends BoundExpression> evaluated) {
    return VolatileCalls.in(evaluated).mayInteract() ? Sources.sliced(rows, () -> 1) : rows;
  }

  @Override
  public IntFunction<List<@Nullable Object[]>> rows(
      BoundExpression.Subquery subquery, Batch around, EvaluationContext context) {
    return subplans.rows(subquery, around, context);
  }

  @Override
  public boolean hasAnswered(BoundExpression.Subquery subquery) {
    return subplans.hasAnswered(subquery);
  }

  /// Reserves room for rows that are kept.
  public void keep(Batch rows) {
    budget.reserve(rows);
  }

  /// Returns room for rows that a change keeps, and that can go to disk.
  public OperatorMemory room() {
    return budget.operator(_ -> {});
  }

  public LockRows locks() {
    return locks;
  }

  MemoryBudget budget() {
    return budget;
  }

  /// Returns the memory of the operator that is being opened, if it can go to disk.
  OperatorMemory memory() {
    PlanRecorder to = recorder;
    return budget.operator(to == null ? _ -> {} : to.spills());
  }

  Subplans subplans() {
    return subplans;
  }

  /// Returns whether a `LIMIT` may end what is being opened sooner than its request says.
  boolean mayEndEarly(Request request) {
    return limits > 0 && request.rowsMax() == Long.MAX_VALUE;
  }

  Tables tables() {
    return tables;
  }

  @Nullable PlanRecorder recorder() {
    return recorder;
  }

  /// Returns what is read in order to plan, which no plan shows; null if only a plan is wanted.
  <T> @Nullable T aside(Supplier<@Nullable T> reading) {
    PlanRecorder to = recorder;
    recorder = null;
    try {
      return to == null || to.runs() ? reading.get() : null;
    } finally {
      recorder = to;
    }
  }

  Opened open(BoundQuery query, Request request, EvaluationContext context) {
    BoundQuery postponed =
        query instanceof BoundQuery.Sort sort
            ? Effects.postponed(sort, request.rowsMax() < Long.MAX_VALUE)
            : null;
    if (postponed != null) {
      locks.rewritten(query, postponed);
      return open(postponed, request, context);
    }
    Opened locked = locks.open(query, request, context);
    if (locked != null) {
      return locked;
    }
    PlanRecorder to = recorder;
    if (to == null) {
      return cancellable(opened(query, request, context));
    }
    PlanNode node = to.enter(query);
    Descriptions.describe(to, query, request, tables);
    Opened opened = cancellable(opened(query, request, context));
    return new Opened(to.leave(node, opened.rows()), opened.sorted());
  }

  Opened cancellable(Opened opened) {
    return new Opened(Sources.cancellable(opened.rows(), budget), opened.sorted());
  }

  /// Opens queries within expressions, so that they are known before they run.
  ///
  /// @param width of the rows that the expressions look at
  void subPlans(List<BoundExpression> expressions, int width, EvaluationContext context) {
    PlanRecorder to = recorder;
    if (to == null) {
      return;
    }
    for (BoundExpression.Subquery subquery : to.newSubqueries(expressions, subplans::planned)) {
      to.enterSubPlan();
      boolean exists = subquery.kind() == SubqueryKind.EXISTS;
      subplans.plan(subquery.query(), exists, width, context).close();
      to.leave();
    }
  }

  private Opened opened(BoundQuery query, Request request, EvaluationContext context) {
    return switch (query) {
      case BoundQuery.SingleRow _ ->
          filtered(BatchSource.of(Batch.SINGLE_ROW), query, request, context);
      case BoundQuery.Rows rows ->
          filtered(Leaves.values(rows, rowByRow, context), query, request, context);
      case BoundQuery.FunctionScan scan ->
          filtered(Sources.lazily(() -> Leaves.functions(scan, context)), query, request, context);
      case BoundQuery.Scan scan -> new TableScans(this).open(scan, request, null, context);
      case BoundQuery.Join join -> new Joins(this, context).open(join, request);
      case BoundQuery.Filter filter -> new Filters(this, context).open(filter, request);
      case BoundQuery.Barrier barrier -> new Barriers(this, context).open(barrier, request);
      case BoundQuery.Project project -> new Projections(this, context).open(project, request);
      case BoundQuery.Group group -> group(group, request, context);
      case BoundQuery.GroupingSets group -> groupingSets(group, request, context);
      case BoundQuery.Windows windows -> windows(windows, request, context);
      case BoundQuery.Sort sort -> sort(sort, request, context);
      case BoundQuery.Distinct distinct -> distinct(distinct, request, context);
      case BoundQuery.DistinctOn distinct -> distinctOn(distinct, request, context);
      case BoundQuery.Limit limit -> limit(limit, request, context);
      case BoundQuery.SetOperation set -> SetOperations.open(this, set, request, context);
      case BoundQuery.CommonTable table -> withQueries.open(table, request, context);
      case BoundQuery.Recursion recursion ->
          filtered(withQueries.open(recursion, context), query, request, context);
      case BoundQuery.Working rows -> filtered(withQueries.open(rows), query, request, context);
      case BoundQuery.Given given -> filtered(Sources.of(given.rows()), query, request, context);
      case BoundQuery.Changed rows ->
          filtered(Sources.lazily(() -> changes.rows(rows)), query, request, context);
    };
  }

  /// Checks a request's conditions on rows that have not been checked.
  static Opened filtered(
      BatchSource rows, BoundQuery query, Request request, EvaluationContext context) {
    return Opened.unsorted(filtered(rows, request.conditions(), query.columns().size(), context));
  }

  static BatchSource filtered(
      BatchSource rows, List<BoundExpression> conditions, int width, EvaluationContext context) {
    BatchSource source = rows;
    for (BoundExpression condition : conditions) {
      CompiledExpression compiled = CompiledExpression.folded(condition, width, context);
      source = Sources.mapped(source, batch -> compiled.filter(batch, context));
    }
    return source;
  }

  private Opened group(BoundQuery.Group group, Request request, EvaluationContext context) {
    BitSet needed = new BitSet();
    group.keys().forEach(key -> Conjuncts.columns(key, needed));
    group.aggregates().forEach(aggregate -> Conjuncts.columns(aggregate, needed));
    List<BoundExpression> moved = new ArrayList<>();
    List<BoundExpression> kept = new ArrayList<>();
    for (BoundExpression condition : request.conditions()) {
      boolean ofKeys =
          !group.keys().isEmpty()
              && Conjuncts.columns(condition).stream()
                  .allMatch(i -> i < group.keys().size() && Conjuncts.movable(group.keys().get(i)));
      if (ofKeys && Conjuncts.substitutable(condition, group.keys())) {
        BoundExpression below = Conjuncts.substitute(condition, group.keys()::get);
        moved.add(below);
        Conjuncts.columns(below, needed);
      } else {
        kept.add(condition);
      }
    }
    Ranking first = kept.isEmpty() ? request.ranking() : null;
    moved = new FirstGroups(this, context).narrowed(group.input(), moved, first, group.keys());
    GroupedScan scan = GroupedScan.of(group, moved, Leakproof.in(context));
    BatchSource rows =
        scan == null
            ? GroupSource.of(
                group,
                inputOf(
                    open(group.input(), Request.of(needed).withConditions(moved), context).rows(),
                    group.aggregates()),
                context,
                memory())
            : new TableScans(this).grouped(group, scan, context);
    return Opened.unsorted(filtered(rows, kept, group.columns().size(), context));
  }

  private Opened groupingSets(
      BoundQuery.GroupingSets group, Request request, EvaluationContext context) {
    BitSet needed = new BitSet();
    group.keys().forEach(key -> Conjuncts.columns(key, needed));
    group.aggregates().forEach(aggregate -> Conjuncts.columns(aggregate, needed));
    BatchSource input = open(group.input(), Request.of(needed), context).rows();
    return filtered(GroupingSetSource.of(group, input, context, memory()), group, request, context);
  }

  private Opened windows(BoundQuery.Windows windows, Request request, EvaluationContext context) {
    int width = windows.input().columns().size();
    BitSet needed = (BitSet) request.needed().clone();
    request.conditions().forEach(c -> Conjuncts.columns(c, needed));
    needed.clear(width, windows.columns().size());
    windows.calls().forEach(call -> Conjuncts.columns(call, needed));
    // Whole partitions can be left out before.
    Map<Boolean, List<BoundExpression>> early =
        request.conditions().stream()
            .collect(
                Collectors.partitioningBy(each -> WindowSource.keepsPartitions(windows, each)));
    BatchSource input =
        open(
                windows.input(),
                Request.of(needed).withConditions(early.getOrDefault(true, List.of())),
                context)
            .rows();
    return filtered(
        WindowSource.of(windows, input, context, memory()),
        windows,
        request.withConditions(early.getOrDefault(false, List.of())),
        context);
  }

  private Opened sort(BoundQuery.Sort sort, Request request, EvaluationContext context) {
    int width = sort.columns().size();
    BitSet needed = (BitSet) request.needed().clone();
    for (SortKey key : sort.keys()) {
      Conjuncts.columns(key.expression(), needed);
    }
    boolean same = request.order().isEmpty() || request.order().equals(sort.keys());
    long rowsEach = same ? request.rowsEach() : Long.MAX_VALUE;
    long rowsMax = same ? request.rowsMax() : Long.MAX_VALUE;
    long kept = LockRows.areCandidates(sort) ? Long.MAX_VALUE : rowsMax;
    Ranking ranking = kept < Batch.ROWS ? new Ranking(sort.keys(), (int) rowsMax) : null;
    Opened input =
        open(
            sort.input(),
            new Request(request.conditions(), needed, sort.keys(), rowsMax, rowsEach, ranking),
            context);
    if (input.sorted()) {
      BatchSource cut =
          Sources.mapped(
              input.rows(), batch -> new Batch(batch.size(), batch.columns().subList(0, width)));
      return new Opened(cut, same);
    }
    Descriptions.describe(recorder, sort, same ? request.withRowsMax(kept) : request, same, tables);
    return new Opened(
        new SortSource(input.rows(), sort.input().columns(), sort.keys(), width, kept, memory()),
        same);
  }

  private Opened distinct(
      BoundQuery.Distinct distinct, Request request, EvaluationContext context) {
    int width = distinct.columns().size();
    List<Integer> columns = IntStream.range(0, width).boxed().toList();
    List<BoundExpression> keys = Lists.map(columns, column -> Conjuncts.column(distinct, column));
    List<BoundExpression> conditions =
        new FirstGroups(this, context)
            .narrowed(distinct.input(), request.conditions(), request.ranking(), keys);
    BatchSource input =
        open(distinct.input(), Request.all(width).withConditions(conditions), context).rows();
    List<SqlType> types = distinct.columns().stream().map(OutputColumn::type).toList();
    return Opened.unsorted(new DistinctSource(input, types, memory()));
  }

  private Opened distinctOn(
      BoundQuery.DistinctOn distinct, Request request, EvaluationContext context) {
    // Whole groups can be left out before.
    Map<Boolean, List<BoundExpression>> early =
        request.conditions().stream()
            .collect(
                Collectors.partitioningBy(each ->
                    Conjuncts.movable(each)
                        && Conjuncts.columns(each).stream().allMatch(distinct.keys()::contains)));
    Request below =
        Request.all(distinct.columns().size()).withConditions(early.getOrDefault(true, List.of()));
    BatchSource input = open(distinct.input(), below, context).rows();
    // Its input is sorted by the keys before anything else.
    List<SortKey> keys =
        Lists.map(distinct.keys(), i -> new SortKey(Conjuncts.column(distinct, i), false, false));
    BatchSource first = Sources.mapped(input, new Neighbours(keys)::firstOfEach);
    return filtered(
        first, distinct, request.withConditions(early.getOrDefault(false, List.of())), context);
  }

  private Opened limit(BoundQuery.Limit limit, Request request, EvaluationContext context) {
    LimitSource.Bounds bounds = bounds(limit, context);
    BitSet needed = (BitSet) request.needed().clone();
    request.conditions().forEach(c -> Conjuncts.columns(c, needed));
    Opened input;
    limits++;
    try {
      input = open(limit.input(), new Request(List.of(), needed, List.of(), bounds.end()), context);
    } finally {
      limits--;
    }
    return filtered(
        new LimitSource(input.rows(), bounds.offset(), bounds.count()), limit, request, context);
  }

  /// Returns which rows a limit leaves.
  static LimitSource.Bounds bounds(BoundQuery.Limit limit, EvaluationContext context) {
    return new LimitSource.Bounds(
        bound(limit.offset(), 0, SqlState.INVALID_ROW_COUNT_IN_OFFSET, "OFFSET", context),
        bound(
            limit.count(), Long.MAX_VALUE, SqlState.INVALID_ROW_COUNT_IN_LIMIT, "LIMIT", context));
  }

  private static long bound(
      @Nullable BoundExpression expression,
      long otherwise,
      String sqlState,
      String clause,
      EvaluationContext context) {
    if (expression == null
        || !(CompiledExpression.value(expression, context) instanceof Long value)) {
      return otherwise;
    }
    if (value < 0) {
      throw new SqlError(sqlState, clause + " must not be negative");
    }
    return value;
  }
}
