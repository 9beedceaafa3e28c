package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.access.Ranking;
import io.halcyon.sql.access.TableAccess;
import io.halcyon.sql.access.Tables;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.bind.BoundTrees;
import io.halcyon.sql.bind.RelationDescriptor;
import io.halcyon.sql.bind.SortKey;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.plan.PlanNode;
import io.halcyon.sql.plan.PlanRecorder;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Opens the rows of tables: chooses how to read them, and lets the tables' layer group them where
/// they are.
record TableScans(Executor executor) {
  /// An `OR` of more is not served by an index for each.
  private static final int ALTERNATIVES_MAX = 8;

  /// How a table is read.
  ///
  /// @param sorted whether rows come in the order that is welcome
  private record Plan(Request request, TableAccess access, AccessPath path, boolean sorted) {
    double cost() {
      return sorted ? Paths.costOfFirst(path, request.rowsMax()) : path.cost();
    }
  }

  private Plan plan(BoundQuery.Scan scan, Request given, EvaluationContext context) {
    Implied implying = new Implied(context);
    boolean stored = !scan.relation().kind().computed();
    List<BoundExpression> known = stored ? implying.known(given.conditions()) : given.conditions();
    if (known == null) {
      return plan(scan, new Request(List.of(), given.needed(), List.of(), 0), context);
    }
    List<BoundExpression> implied = stored ? implying.by(known) : List.of();
    Request asked =
        new Request(
            known,
            given.needed(),
            Paths.plain(given.order(), scan.relation()),
            given.rowsMax(),
            given.rowsEach());
    Request request = asked.with(implied, new BitSet());
    int width = scan.columns().size();
    List<Integer> columns = new ArrayList<>(width);
    for (int i = 0; i < width; i++) {
      if (request.needed().get(i)) {
        columns.add(i);
      }
    }
    TableAccess all =
        new TableAccess(
            scan.relation(), columns, request.conditions(), Long.MAX_VALUE, scan.lock());
    List<AccessPath> paths = executor.tables().paths(all);
    AccessPath path = Paths.choose(paths, request);
    if (!executor.mayEndEarly(request)) {
      path = Paths.orSorted(path, paths, request);
    }
    if (!executor.mayEndEarly(request) && executor.tables().readsFreely()) {
      path = Paths.orAtShards(path, paths, request);
    }
    if (!implied.isEmpty()) {
      // What bounds no key would be checked in vain.
      List<BoundExpression> bounding = executor.tables().bounding(all, path);
      request = asked.with(implied.stream().filter(bounding::contains).toList(), new BitSet());
    }
    boolean sorted = Paths.delivers(path, request);
    long rowsMax = request.order().isEmpty() || sorted ? request.rowsMax() : Long.MAX_VALUE;
    return new Plan(
        request,
        new TableAccess(scan.relation(), columns, request.conditions(), rowsMax, scan.lock()),
        path,
        sorted);
  }

  /// Returns whether an index will be read in the order of a request.
  boolean delivers(BoundQuery.Scan scan, Request request, EvaluationContext context) {
    return plan(scan, request, context).sorted();
  }

  /// @param groups takes in what the rows are grouped to where they are; null if they are not
  Opened open(
      BoundQuery.Scan scan,
      Request request,
      @Nullable GroupStates groups,
      EvaluationContext context) {
    Plan plan = plan(scan, request, context);

    // A row that is locked may have passed from one alternative to another meanwhile.
    List<Plan> alternatives = scan.lock() == null ? alternatives(scan, plan, context) : List.of();
    if (!alternatives.isEmpty()) {
      Descriptions.describe(
          executor.recorder(), scan, plan.access(), alternatives.stream().map(Plan::path).toList());
      return Opened.unsorted(
          Sources.chain(
              alternatives.stream().map(each -> rows(scan, each, null, null, context)).toList()));
    }
    Descriptions.describe(executor.recorder(), scan, plan.access(), plan.path(), executor.tables());
    Ranking ranking = request.ranking();
    return new Opened(
        plan.sorted() && ranking != null
            ? first(scan, plan, ranking.count(), context)
            : rows(scan, plan, groups, ranking, context),
        plan.sorted());
  }

  /// Opens the first rows of a plan that has them in order; more may come.
  private BatchSource first(BoundQuery.Scan scan, Plan plan, int count, EvaluationContext context) {
    TableAccess access = plan.access();
    if (access.conditions().isEmpty()
        || scan.lock() != null
        || scan.relation().kind() == RelationDescriptor.Kind.UNPOPULATED) {
      return rows(scan, plan, null, null, context);
    }
    Tables tables = executor.tables();
    Ranking ranking = new Ranking(plan.request().order(), count);
    PlanRecorder to = executor.recorder();
    Consumer<String> notes = to == null ? _ -> {} : to.notes("Given Up For");
    TableAccess all =
        new TableAccess(
            access.relation(), access.columns(), access.conditions(), Long.MAX_VALUE, null);
    return FirstFound.open(
        count,
        goesOn -> widened(tables.openWhile(access, plan.path(), goesOn, context), plan, scan),
        () ->
            access.conditions().stream().allMatch(Conjuncts::movable)
                ? Paths.bestInAnyOrder(tables.paths(all)).inAnyOrder()
                : null,
        other -> {
          notes.accept(other.name() + " and Top-N Sort");
          BatchSource rows = widened(tables.openRanked(all, other, ranking, context), plan, scan);
          return sorted(rows, scan, ranking.keys(), count);
        });
  }

  private BatchSource sorted(BatchSource rows, BoundQuery.Scan scan, List<SortKey> by, long count) {
    List<OutputColumn> columns = scan.columns();
    return new SortSource(
        rows, columns, by, columns.size(), count, executor.budget().operator(_ -> {}));
  }

  /// Returns a plan for each alternative of an `OR`, which leaves out the rows of those before it;
  /// none unless that is cheaper.
  private List<Plan> alternatives(BoundQuery.Scan scan, Plan whole, EvaluationContext context) {
    Request request = whole.request();
    for (int i = 0; i < request.conditions().size() && !scan.relation().kind().computed(); i++) {
      BoundExpression condition = request.conditions().get(i);
      // A subquery might fail where the alternatives before it have decided.
      if (!(condition instanceof BoundExpression.Or(var at, var operands))
          || operands.size() > ALTERNATIVES_MAX
          || hasSubquery(condition)) {
        continue;
      }
      List<BoundExpression> others = new ArrayList<>(request.conditions());
      others.remove(i);
      List<Plan> plans = new ArrayList<>();
      for (BoundExpression alternative : operands) {
        List<BoundExpression> own = new ArrayList<>(Conjuncts.of(alternative));
        own.addAll(others);
        long rowsMax = request.order().isEmpty() ? request.rowsMax() : Long.MAX_VALUE;
        plans.add(plan(scan, new Request(own, request.needed(), List.of(), rowsMax), context));
        others.add(new BoundExpression.IsTruth(at, alternative, true, true));
      }
      if (2 * plans.stream().mapToDouble(Plan::cost).sum() < whole.cost()) {
        return plans;
      }
    }
    return List.of();
  }

  private BatchSource rows(
      BoundQuery.Scan scan,
      Plan plan,
      @Nullable GroupStates groups,
      @Nullable Ranking ranking,
      EvaluationContext context) {
    if (scan.relation().kind() == RelationDescriptor.Kind.UNPOPULATED) {
      return unpopulated(scan);
    }
    // What is read may depend on a subquery, which must not run for a plan alone.
    BatchSource rows =
        Lists.any(plan.access().conditions(), TableScans::hasSubquery)
            ? Sources.lazily(() -> read(scan, plan, groups, ranking, context))
            : read(scan, plan, groups, ranking, context);
    return widened(rows, plan, scan);
  }

  private static boolean hasSubquery(BoundExpression expression) {
    return BoundTrees.has(expression, BoundExpression.Subquery.class);
  }

  private BatchSource read(
      BoundQuery.Scan scan,
      Plan plan,
      @Nullable GroupStates groups,
      @Nullable Ranking ranking,
      EvaluationContext context) {
    Tables tables = executor.tables();
    Request request = plan.request();
    AccessPath taken = plan.sorted() ? plan.path() : plan.path().inAnyOrder();
    if (Paths.deliversEach(plan.path(), request)) {
      taken = taken.firstOfEach(request.rowsEach());
    }
    if (groups != null) {
      return tables.openGrouped(plan.access(), taken, groups, context);
    }
    return ranking == null
        ? tables.open(plan.access(), taken, context)
        : tables.openRanked(plan.access(), taken, ranking, context);
  }

  /// Opens just the rows that have the least and greatest values that are asked for, from the ends
  /// of indexes; null if anything else is asked for, or there are no such indexes.
  private @Nullable Opened extremes(GroupedScan group, EvaluationContext context) {
    List<Plan> plans = new ArrayList<>();
    for (BoundExpression.Aggregate aggregate : group.aggregates()) {
      Plan plan = group.keys().isEmpty() ? extreme(group, aggregate, context) : null;
      if (plan == null) {
        return null;
      }
      plans.add(plan);
    }
    if (plans.isEmpty()) {
      return null;
    }
    Descriptions.describe(
        executor.recorder(),
        group.scan(),
        plans.getFirst().access(),
        plans.getFirst().path(),
        executor.tables());
    return Opened.unsorted(
        Sources.chain(
            plans.stream()
                .<BatchSource>map(
                    plan -> new LimitSource(first(group.scan(), plan, 1, context), 0, 1))
                .toList()));
  }

  private @Nullable Plan extreme(
      GroupedScan group, BoundExpression.Aggregate aggregate, EvaluationContext context) {
    String name = aggregate.function().name();
    if (!(name.equals("min") || name.equals("max")) || aggregate.filter() != null) {
      return null;
    }
    BoundExpression value = aggregate.arguments().getFirst();
    if (value instanceof BoundExpression.Relabel(_, _, _, var operand)
        && operand.type().equals(Types.VARCHAR)
        && value.type().equals(Types.TEXT)) {
      value = operand;
    }
    if (!(value instanceof BoundExpression.Column column) || column.levelsUp() > 0) {
      return null;
    }
    List<BoundExpression> conditions = new ArrayList<>(group.conditions());
    if (!group.scan().relation().columns().get(column.index()).notNull()) {
      conditions.add(new BoundExpression.IsNull(column.at(), column, true));
    }
    // Without NULL it is all the same where an index has it.
    for (boolean nullsFirst : new boolean[] {false, true}) {
      List<SortKey> order = List.of(new SortKey(column, name.equals("max"), nullsFirst));
      Plan plan = plan(group.scan(), new Request(conditions, group.needed(), order, 1), context);
      if (plan.sorted()) {
        return plan;
      }
    }
    return null;
  }

  /// Whoever only asks for the plan is told it.
  private BatchSource unpopulated(BoundQuery.Scan scan) {
    SqlError error =
        new SqlError(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "materialized view \"%s\" has not been populated".formatted(scan.relation().name()))
            .withHint("Use the REFRESH MATERIALIZED VIEW command.");
    if (executor.recorder() == null) {
      throw error;
    }
    return BatchSource.lazily(() -> {
      throw error;
    });
  }

  /// Puts the columns that were read where they belong.
  private static BatchSource widened(BatchSource rows, Plan plan, BoundQuery.Scan scan) {
    return Sources.mapped(rows, batch -> widened(batch, plan.access().columns(), scan));
  }

  private static Batch widened(Batch rows, List<Integer> columns, BoundQuery.Scan scan) {
    List<Vector> wide = new ArrayList<>(scan.columns().size());
    int at = 0;
    for (int i = 0; i < scan.columns().size(); i++) {
      if (at < columns.size() && columns.get(at) == i) {
        wide.add(rows.columns().get(at++));
      } else {
        wide.add(Vector.repeat(scan.columns().get(i).type().carrier(), null, rows.size()));
      }
    }
    return new Batch(rows.size(), wide);
  }

  /// Opens groups of the rows of a table, which the table's layer may group by itself.
  BatchSource grouped(BoundQuery.Group group, GroupedScan scan, EvaluationContext context) {
    int width = scan.scan().columns().size();
    List<BoundExpression> conditions = new ArrayList<>(scan.conditions());
    for (BoundExpression condition : scan.conditions()) {
      BoundExpression narrower =
          new Filters(executor, context).byFirstField(condition, scan.scan());
      if (narrower != null) {
        conditions.add(narrower);
      }
    }
    List<BoundExpression> looking = new ArrayList<>(conditions);
    looking.addAll(scan.keys());
    looking.addAll(scan.aggregates());
    GroupStates states = new GroupStates(scan.keys(), scan.aggregates(), width, context);
    PlanRecorder to = executor.recorder();
    PlanNode node = to == null ? null : to.enter(scan.scan());
    Request request = Request.of(scan.needed()).withConditions(conditions);
    Opened few = extremes(scan, context);
    BatchSource input =
        executor
            .cancellable(few == null ? open(scan.scan(), request, states, context) : few)
            .rows();
    if (to != null && node != null) {
      input = to.leave(node, input);
    }
    executor.subPlans(looking, width, context);
    return new StreamedGroups(
        group.columns(), HashJoin.types(scan.scan().columns()), states, input, executor.memory());
  }
}
