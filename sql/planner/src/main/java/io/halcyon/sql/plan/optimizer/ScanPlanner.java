package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.QuantifiedArray;
import io.halcyon.sql.bound.BoundExpression.RuntimeValue;
import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.DerivedPredicates;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.plan.logical.PlanningContext;
import io.halcyon.sql.plan.logical.PredicateSimplifier;
import io.halcyon.sql.plan.physical.Cost;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.statistics.Selectivity;
import io.halcyon.sql.value.Order;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Plans the read of one table with its predicates.

record ScanPlanner(Planner planner, BoundQuery.Scan scan) {
  /// An `OR` with more operands does not get a scan for each.
  private static final int UNION_SCANS_MAX = 8;

  /// An exact search through another index may cost this many unfiltered vector index scans,
  /// because selective predicates make those take several rounds.
  private static final int EXACT_SEARCH_COST_FACTOR = 16;

  /// A scan that filters the first rows of each key reads about this many times the needed rows.
  private static final int FILTERED_EACH_FACTOR = 8;

  PhysicalPlan plan(List<BoundExpression> predicates, RequiredProperties required) {
    PhysicalPlan whole = single(predicates, required);
    if (scan.relation().kind().computed()) {
      return whole;
    }
    for (int i = 0; i < predicates.size(); i++) {
      // A subquery might fail for rows that earlier operands have already decided.
      if (predicates.get(i) instanceof BoundExpression.Or or
          && or.operands().size() <= UNION_SCANS_MAX
          && !hasSubquery(or)
          && maySplit(or)) {
        List<BoundExpression> others = new ArrayList<>(predicates);
        others.remove(i);
        PhysicalPlan union = union(or, others, whole, required);
        if (union != null) {
          return union;
        }
      }
    }
    return new PresortedTopN(planner).scan(scan, predicates, whole, required);
  }

  /// While a scan waits for a lock, the row may change to match another operand.
  private boolean maySplit(BoundExpression.Or or) {
    int readingRows = or.operands().size() - gates(or).size();
    return scan.lock() == null ? readingRows > 0 : readingRows == 1;
  }

  /// Returns the operands that execution evaluates before it reads, such as a user's stable
  /// function. If one is true, only its scan runs; otherwise its scan reads nothing.
  private static List<BoundExpression> gates(BoundExpression.Or or) {
    return Lists.filter(or.operands(), PredicateSimplifier::isRowIndependent);
  }

  /// Returns a union with one scan for each operand; null unless that reads much less.
  private @Nullable PhysicalPlan union(
      BoundExpression.Or or,
      List<BoundExpression> others,
      PhysicalPlan whole,
      RequiredProperties required) {
    RequiredProperties each =
        required.unordered(required.needed()).limited(required.rowsWanted(false));
    List<PhysicalPlan> scans = new ArrayList<>();
    List<BoundExpression> gates = gates(or);
    List<BoundExpression> excluding = new ArrayList<>(others);
    for (BoundExpression operand : Conjuncts.union(gates, or.operands())) {
      List<BoundExpression> own = Conjuncts.of(operand);
      own.addAll(excluding);
      scans.add(single(own, each));
      excluding.add(new BoundExpression.IsTruth(or.at(), operand, true, true));
    }
    List<PhysicalPlan> expected = scans.subList(gates.size(), scans.size());
    double read =
        whole.sorted()
            ? AccessPathSelector.costOfFirst(path(whole), required.rowsMax())
            : path(whole).cost();
    List<PhysicalPlan> overlapping = gates.isEmpty() ? overlapping(or, others, each, scans) : null;
    if (2 * reading(overlapping == null ? expected : overlapping) >= read) {
      return null;
    }
    return overlapping == null
        ? union(scans, expected, whole)
        : distinct(union(overlapping, overlapping, whole), withKey(required.needed()));
  }

  private static double reading(List<PhysicalPlan> scans) {
    return scans.stream().mapToDouble(each -> path(each).cost()).sum();
  }

  /// @param expected the scans that are expected to read rows
  private PhysicalPlan union(
      List<PhysicalPlan> scans, List<PhysicalPlan> expected, PhysicalPlan whole) {
    return new PhysicalPlan(
        new PhysicalOperator.IndexUnion(scan.relation(), List.copyOf(scans)),
        scan.columns(),
        Math.min(whole.rows(), expected.stream().mapToDouble(PhysicalPlan::rows).sum()),
        whole.width(),
        expected.stream().map(PhysicalPlan::cost).reduce(Cost.ZERO, Cost::plus),
        false);
  }

  /// Returns scans that do not exclude the rows of earlier operands, and so need not fetch rows to
  /// test these. Returns null unless they read much less than the disjoint scans.
  private @Nullable List<PhysicalPlan> overlapping(
      BoundExpression.Or or,
      List<BoundExpression> others,
      RequiredProperties required,
      List<PhysicalPlan> disjoint) {
    BitSet columns = withKey(required.needed());
    if (scan.lock() != null
        || scan.relation().key().isEmpty()
        || reading(disjoint) < CostModel.ROUND_TRIP
        || !DeterminismAnalyzer.isDeterministic(or)
        || !others.stream().allMatch(DeterminismAnalyzer::isDeterministic)
        || Fallibility.dependsOnRow(or)
        || !columns.stream().allMatch(each -> Order.exists(scan.columns().get(each).type()))) {
      return null;
    }
    RequiredProperties keyed = required.unordered(columns);
    List<PhysicalPlan> scans =
        Lists.map(
            or.operands(),
            operand -> single(Conjuncts.union(Conjuncts.of(operand), others), keyed));
    return 2 * reading(scans) < reading(disjoint) ? scans : null;
  }

  private BitSet withKey(BitSet needed) {
    BitSet columns = needed.get(0, scan.columns().size());
    scan.relation().key().forEach(columns::set);
    return columns;
  }

  /// Removes duplicates by some columns, and leaves the others NULL.
  private PhysicalPlan distinct(PhysicalPlan union, BitSet columns) {
    PhysicalPlan narrow = Planner.rearranged(union, columns.stream());
    List<BoundExpression> widened = new ArrayList<>();
    for (int i = 0; i < scan.columns().size(); i++) {
      BoundExpression.Column column = Conjuncts.column(scan, i);
      widened.add(
          columns.get(i)
              ? BoundTrees.shift(column, columns.get(0, i).cardinality() - i)
              : new BoundExpression.Constant(column.at(), column.type(), column.modifier(), null));
    }
    return union
        .under(
            new PhysicalOperator.Project(
                narrow.under(new PhysicalOperator.Distinct(narrow)),
                List.copyOf(widened),
                List.of(),
                RequiredProperties.ALL))
        .estimated(union.rows(), union.cost().plus(union.rows() * CostModel.HASH_INSERT));
  }

  private static AccessPath path(PhysicalPlan single) {
    return ((PhysicalOperator.Scan) single.operator()).path();
  }

  private static boolean hasSubquery(BoundExpression predicate) {
    return BoundTrees.has(predicate, Subquery.class);
  }

  /// Plans the read by one access path.
  PhysicalPlan single(List<BoundExpression> predicates, RequiredProperties requested) {
    PlanningContext context = planner.context();
    RelationDescriptor table = scan.relation();
    RequiredProperties required =
        requested.order().isEmpty()
            ? requested
            : requested.ordered(AccessPathSelector.plain(requested.order(), table));
    List<BoundExpression> derived =
        table.kind().computed()
            ? List.of()
            : new DerivedPredicates(context, table).by(context.mayBound(table, predicates));
    List<Integer> columns =
        required.needed().get(0, scan.columns().size()).stream().boxed().toList();
    TableAccess all =
        new TableAccess(
            table,
            columns,
            Conjuncts.union(predicates, derived),
            RequiredProperties.ALL,
            scan.lock());
    List<AccessPath> paths = context.paths(all);
    AccessPathSelector selector = new AccessPathSelector(all, required);
    AccessPath path = selector.choose(paths);
    if (!required.underLimit() || required.rowsMax() < RequiredProperties.ALL) {
      path = selector.orSorted(path, paths);
      path = context.readsFreely() ? selector.orAtShards(path, paths) : path;
    }
    List<BoundExpression> bounds = List.copyOf(context.bounding(all, path));
    TopN topN = required.topN();
    AccessPath nearest = topN == null ? null : context.nearestPath(all, topN);
    if (nearest != null
        && (bounds.isEmpty()
            || path.costInAnyOrder() > EXACT_SEARCH_COST_FACTOR * nearest.cost())) {
      path = nearest;
      bounds = List.of();
    }
    boolean sorted = selector.delivers(path);
    // A derived predicate that bounds no key is redundant, so it is dropped.
    TableAccess access =
        new TableAccess(
            table,
            columns,
            Conjuncts.union(
                predicates,
                // Derived predicates may prune partitions, too.
                table.partitioned() ? derived : Lists.filter(derived, bounds::contains)),
            required.rowsWanted(sorted),
            scan.lock());
    AccessPath taken = sorted ? path : path.inAnyOrder();
    boolean firstOfEach = deliversEach(access, bounds, path, required);
    PhysicalOperator.Scan operator =
        new PhysicalOperator.Scan(
            access,
            firstOfEach
                ? taken.with(
                    new AccessPath.Demand(required.rowsEach(), !required.order().isEmpty(), 0))
                : taken,
            bounds,
            sorted ? null : required.topN(),
            sorted ? fallback(all, paths, required, selector.needsSecondPass()) : null,
            sorted ? selector.lossyOrder() : List.of());
    // The path's estimate treated an OR and the predicates derived from it as independent.
    boolean countedTwice =
        nearest == null
            && !derived.isEmpty()
            && Lists.any(predicates, BoundExpression.Or.class::isInstance);
    double rows =
        countedTwice || Lists.any(predicates, ScanPlanner::hasSubquery)
            ? planner.estimator().scanRows(scan, predicates)
            : path.rows();
    int width = CostModel.width(scan.columns(), required.needed());
    double seeks = Math.max(1, path.disjuncts()) * seeks(bounds);
    if (firstOfEach) {
      int spare = bounds.size() == access.conditions().size() ? 1 : FILTERED_EACH_FACTOR;
      double part = Math.min(1, spare * seeks * required.rowsEach() / Math.max(1, rows));
      path = path.fraction(part);
      rows *= part;
    }
    // A writer would conflict with any change to a range that shards have scanned for it.
    Cost cost =
        table.kind().computed()
            ? Cost.ZERO.plus(path.cost())
            : CostModel.scan(path, seeks, !sorted && context.readsFreely(), rows, width);
    return new PhysicalPlan(
        operator,
        scan.columns(),
        rows,
        width,
        cost.plus(planner.subqueries().of(predicates, rows)),
        sorted);
  }

  /// Returns whether a scan may leave each of its key ranges after the rows that are needed for one
  /// looked-up key. The ranges must tell these keys apart.
  private static boolean deliversEach(
      TableAccess access,
      List<BoundExpression> bounds,
      AccessPath path,
      RequiredProperties required) {
    if (required.rowsEach() == RequiredProperties.ALL
        || Lists.any(
            access.conditions(),
            each -> !bounds.contains(each) && BoundTrees.has(each, RuntimeValue.class))) {
      return false;
    }
    List<Comparison> equal =
        Lists.filter(
            Comparison.among(bounds),
            each -> each.kind() == Comparison.Kind.EQUAL || each.kind() == Comparison.Kind.IN);
    // Execution tells the range of a matching row by its columns.
    boolean filters = equal.size() < access.conditions().size();
    if (Lists.any(
        equal,
        each ->
            LossyKeys.isLossy(each.subject().type())
                || (filters && !Comparisons.isColumn(each.subject())))) {
      return false;
    }
    // A list fixes a column within each range only if it bounds the keys.
    List<BoundExpression> fixing =
        Lists.filter(
            access.conditions(),
            each -> bounds.contains(each) || !(each instanceof QuantifiedArray));
    return new AccessPathSelector(
            new TableAccess(
                access.relation(), access.columns(), fixing, access.rowsMax(), access.lock()),
            required)
        .deliversEach(path);
  }

  private PhysicalOperator.@Nullable Scan fallback(
      TableAccess all, List<AccessPath> paths, RequiredProperties required, boolean always) {
    TopN topN = required.topN();
    if (topN == null || (all.conditions().isEmpty() && !always) || scan.lock() != null) {
      return null;
    }
    return new PhysicalOperator.Scan(
        all,
        AccessPathSelector.bestInAnyOrder(paths).inAnyOrder(),
        List.of(),
        new TopN(required.order(), topN.count()));
  }

  private double seeks(List<BoundExpression> bounds) {
    return Selectivity.combinations(
        Comparison.among(Lists.map(bounds, planner.estimator()::sized)));
  }
}
