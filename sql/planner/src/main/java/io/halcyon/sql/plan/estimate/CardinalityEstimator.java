package io.halcyon.sql.plan.estimate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.BoundExpression.QuantifiedArray;
import io.halcyon.sql.bound.BoundExpression.RuntimeValue;
import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.bound.BoundExpression.Subquery.SubqueryKind;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Group;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Project;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.KeyTuples;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinGraph;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.PlanningContext;
import io.halcyon.sql.statistics.Selectivity;
import io.halcyon.sql.statistics.TableProfile;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.SqlArray;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Estimates the row counts of logical plans. One instance per plan.

public final class CardinalityEstimator {
  /// The assumed length of an array that is not known when planning.
  public static final int ARRAY_LENGTH = 10;

  private static final double UNKNOWN_ROWS = 1_000;

  private static final double DAYS_PER_MONTH = 30;

  /// The assumed row count of one iteration of a recursive query, and of a batch of outer rows.
  public static final int WORK_TABLE_ROWS = 100;

  /// An anti join is assumed to keep at least this fraction, because users write such queries
  /// expecting some rows.
  private static final double UNMATCHED_MIN = 0.1;

  private final PlanningContext context;
  private final UnaryOperator<BoundQuery> rewriter;
  private final IdentityHashMap<BoundQuery, Estimate> known = Maps.fewByIdentity();

  /// @param rewriter builds the logical plan of a subquery
  public CardinalityEstimator(PlanningContext context, UnaryOperator<BoundQuery> rewriter) {
    this.context = context;
    this.rewriter = rewriter;
  }

  public Estimate of(BoundQuery plan) {
    Estimate estimate = known.get(plan);
    if (estimate == null) {
      Estimate derived = derive(plan);
      // Without memoization, stacked projections that each read several input columns would take
      // exponential time.
      Map<Integer, ColumnEstimate> columns = new HashMap<>();
      estimate =
          new Estimate(
              derived.rows(), index -> columns.computeIfAbsent(index, derived.columns()::apply));
      known.put(plan, estimate);
    }
    return estimate;
  }

  /// Estimates a query that rules have not rewritten yet.
  public Estimate ofSubquery(BoundQuery query) {
    return of(rewriter.apply(query));
  }

  public JoinCardinality ofGraph(JoinGraph graph) {
    return new JoinCardinality(graph, Lists.map(graph.inputs(), input -> of(input.query())));
  }

  private Estimate derive(BoundQuery plan) {
    return switch (plan) {
      case BoundQuery.SingleRow _ -> Estimate.of(1);
      case BoundQuery.Rows rows -> Estimate.of(rows.rows().size());
      case BoundQuery.TransitionTable given ->
          Estimate.of(given.rows().stream().mapToDouble(Batch::size).sum());
      case BoundQuery.FunctionScan scan ->
          Estimate.of(scan.calls().stream().mapToDouble(this::functionRows).max().orElse(1));
      case BoundQuery.WorkTable _ -> Estimate.of(WORK_TABLE_ROWS);
      case BoundQuery.Recursion _ -> Estimate.of(UNKNOWN_ROWS);
      case BoundQuery.DmlCte changed -> Estimate.of(ofSubquery(changed.dml().source()).rows());
      case BoundQuery.CommonTable table -> ofSubquery(table.definition().query());
      case BoundQuery.Scan scan -> scan(scan);
      case Filter filter -> filter(filter);
      case BoundQuery.Barrier barrier -> of(barrier.input());
      case BoundQuery.Sort sort -> of(sort.input());
      case Project project ->
          computed(of(project.input()), project.expressions(), of(project.input()).rows());
      case Group group ->
          computed(
              of(group.input()),
              group.keys(),
              group.keys().isEmpty() ? 1 : of(group.input()).groups(group.keys()));
      case BoundQuery.GroupingSets group ->
          computed(
              of(group.input()),
              group.keys(),
              group.sets().stream()
                  .mapToDouble(set -> of(group.input()).groups(Lists.map(set, group.keys()::get)))
                  .sum());
      case BoundQuery.Windows(var input, _, _) ->
          computed(
              of(input), LogicalPlans.columns(input, 0, input.columns().size()), of(input).rows());
      case BoundQuery.Distinct(var input) ->
          of(input)
              .withRows(of(input).groups(LogicalPlans.columns(input, 0, input.columns().size())));
      case BoundQuery.DistinctOn(var input, var keys) ->
          of(input)
              .withRows(of(input).groups(Lists.map(keys, key -> Conjuncts.column(input, key))));
      case BoundQuery.Limit(var input, var count, _) ->
          count != null && context.limit(count) instanceof Constant(_, _, _, Long rows)
              ? of(input).withRows(Math.min((double) rows, of(input).rows()))
              : of(input);
      case BoundQuery.SetOperation set ->
          of(set.left())
              .withRows(
                  switch (set.operator()) {
                    case UNION -> of(set.left()).rows() + of(set.right()).rows();
                    case INTERSECT -> Math.min(of(set.left()).rows(), of(set.right()).rows());
                    case EXCEPT -> of(set.left()).rows();
                  });
      case Join join -> join(join);
    };
  }

  private static Estimate computed(Estimate input, List<BoundExpression> leading, double rows) {
    return new Estimate(
        rows,
        index ->
            index < leading.size()
                ? input.column(leading.get(index))
                : new ColumnEstimate(rows, null));
  }

  private double functionRows(BoundExpression expression) {
    if (!(expression instanceof Call call)) {
      return UNKNOWN_ROWS;
    }
    List<BoundExpression> arguments = call.arguments();
    return switch (call.function().isOfUsers() ? "" : call.function().name()) {
      case "unnest" ->
          arguments.getFirst() instanceof BoundExpression.Leaf leaf
              ? context.rowsOf(
                  List.of(leaf),
                  values ->
                      values.getFirst() instanceof SqlArray array ? array.size() : ARRAY_LENGTH)
              : ARRAY_LENGTH;
      case "generate_series" ->
          arguments.size() == 2
                  || arguments.stream().allMatch(each -> Folding.isImmutable(each, false))
              ? context.rowsOf(arguments, CardinalityEstimator::seriesRows)
              : UNKNOWN_ROWS;
      default -> {
        if (!call.function().returnsSet()) {
          yield 1;
        }
        // The parts of a value that is stored in a row are few.
        boolean ofRow = !call.function().isOfUsers() && Lists.any(arguments, OuterReferences::in);
        yield ofRow ? ARRAY_LENGTH : UNKNOWN_ROWS;
      }
    };
  }

  private static double seriesRows(List<@Nullable Object> arguments) {
    double step =
        switch (arguments.size() == 2 ? (Object) 1 : arguments.getLast()) {
          case Number number -> number.doubleValue();
          case Interval interval ->
              (interval.months() * DAYS_PER_MONTH + interval.days()) * Calendar.MICROS_PER_DAY
                  + interval.micros();
          case null, default -> 0;
        };
    return step != 0
            && arguments.getFirst() instanceof Number from
            && arguments.get(1) instanceof Number to
        ? (to.doubleValue() - from.doubleValue()) / step + 1
        : UNKNOWN_ROWS;
  }

  private Estimate scan(BoundQuery.Scan scan) {
    if (scan.relation().kind().computed()) {
      return Estimate.of(scanRows(scan, List.of()));
    }
    TableProfile table = context.profile(scan.relation());
    return new Estimate(
        table.rows(),
        index ->
            new ColumnEstimate(
                table.distinct(Set.of(index)), new ColumnEstimate.Origin(scan, table, index)));
  }

  /// Returns the estimated number of a table's rows that satisfy the predicates, taking unique
  /// indexes into account.
  public double scanRows(BoundQuery.Scan scan, List<BoundExpression> predicates) {
    TableAccess access =
        new TableAccess(
            scan.relation(), List.of(), Lists.map(predicates, this::sized), Long.MAX_VALUE, null);
    return context.paths(access).getFirst().rows();
  }

  /// Returns `x IN (SELECT …)` with an array of the estimated length in place of the subquery, and
  /// any other predicate unchanged. The result is only for estimates.
  public BoundExpression sized(BoundExpression predicate) {
    if (!(predicate instanceof QuantifiedArray in)) {
      return predicate;
    }
    BoundExpression tuples = KeyTuples.rowsOf(in.array());
    if ((tuples == null ? in.array() : tuples) instanceof Subquery subquery
        && subquery.kind() == SubqueryKind.ARRAY
        && Conjuncts.movable(in)) {
      int rows = (int) ofSubquery(subquery.query()).rows();
      RuntimeValue values =
          context.runtimeValue(
              in.array().type(), rows, tuples == null ? null : new KeyTuples(tuples, rows));
      return new QuantifiedArray(in.at(), in.function(), in.all(), in.left(), values);
    }
    return predicate;
  }

  /// Returns the selectivity of predicates over a plan's rows.
  public double selectivity(BoundQuery plan, List<BoundExpression> predicates) {
    return predicates.isEmpty() ? 1 : of(plan).selectivity(Lists.map(predicates, this::sized));
  }

  private Estimate filter(Filter filter) {
    Estimate input = of(filter.input());
    List<BoundExpression> predicates = Conjuncts.of(filter.condition());
    double rows =
        filter.input() instanceof BoundQuery.Scan scan
            ? scanRows(scan, predicates)
            : input.rows() * selectivity(filter.input(), predicates);
    return new Estimate(rows, index -> restricted(input, index, Comparison.among(predicates)));
  }

  private static ColumnEstimate restricted(
      Estimate input, int index, List<Comparison> comparisons) {
    ColumnEstimate column = input.columns().apply(index);
    List<Comparison> own =
        Lists.filter(
            comparisons,
            each ->
                Comparisons.columnIndex(each.subject()) == index
                    && !(each.value() instanceof Subquery));
    double distinct =
        column.distinct() * new Selectivity(input.rows(), _ -> column.statistics()).of(own);
    for (Comparison each : own) {
      if (each.kind() == Comparison.Kind.EQUAL || each.kind() == Comparison.Kind.IN) {
        distinct =
            Math.min(distinct, each.kind() == Comparison.Kind.IN ? Selectivity.length(each) : 1);
      }
    }
    return new ColumnEstimate(Math.max(1, distinct), column.origin());
  }

  private Estimate join(Join join) {
    if (JoinGraph.isInnerJoin(join)) {
      JoinGraph graph = JoinGraph.of(join);
      Estimate all = ofGraph(graph).of(graph.all());
      return all.withRows(all.rows() * all.selectivity(graph.residual()));
    }
    Estimate right = join.lateral() ? ofSubquery(join.right()) : of(join.right());
    return join(
        JoinKind.of(join.kind()),
        of(join.left()),
        join.left().columns().size(),
        right,
        Conjuncts.of(join.condition()));
  }

  /// Estimates a join of two inputs.
  public static Estimate join(
      JoinKind kind, Estimate left, int leftWidth, Estimate right, List<BoundExpression> on) {
    Estimate both = left.cross(leftWidth, right);
    List<JoinKey> keys = JoinKey.among(on, leftWidth);
    double domain =
        JoinCardinality.domain(
            Lists.map(keys, key -> left.column(key.left())),
            Lists.map(keys, key -> right.column(key.right())));
    double pairs = both.rows() / domain;
    for (BoundExpression conjunct : on) {
      pairs *=
          JoinKey.of(conjunct, leftWidth) == null ? JoinCardinality.selectivity(conjunct, both) : 1;
    }
    double matched =
        Math.min(
            pairs,
            left.rows() * Math.min(1, right.groups(Lists.map(keys, JoinKey::right)) / domain));
    return both.withRows(
        switch (kind) {
          case INNER -> pairs;
          case LEFT -> Math.max(pairs, left.rows());
          case RIGHT -> Math.max(pairs, right.rows());
          case FULL -> Math.max(pairs, Math.max(left.rows(), right.rows()));
          case SEMI -> matched;
          case ANTI -> Math.max(left.rows() - matched, left.rows() * UNMATCHED_MIN);
        });
  }
}
