package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.plan.estimate.Estimate;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.physical.Cost;
import io.halcyon.sql.plan.physical.JoinCondition;
import io.halcyon.sql.plan.physical.JoinSearch;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.plan.physical.Restriction;
import io.halcyon.sql.plan.rule.RuleContext;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Chooses the cheapest way to join two inputs in a given order: by hashing, by lookups, by hashing
/// with a runtime filter, by merging, or at the shards.
///
/// @param streaming whether a limit may stop the join early, so that it should not read ahead
/// @param keepsOrder whether the order of the left input should be preserved

record JoinMethodSelector(Planner planner, boolean streaming, boolean keepsOrder) {
  /// A lookup join switches to hashing only after this many times the expected rows.
  private static final double MISESTIMATE = 4;

  /// The matches of one batch cannot spill.
  private static final long LOOKUP_BYTES_MAX = 4 << 20;

  private static final int FILTER_ROWS_MAX = 50_000;

  /// Execution allows more, since an underestimate would otherwise read the whole right input.
  private static final int FILTER_ACTUAL_ROWS_MAX = 125_000;

  /// A runtime filter is not worth planning for a cheaper input.
  private static final double FILTERED_COST_MIN = 2_000;

  /// An inner join can hash its left input too, after it has read ahead in both.
  private static final double REVERSAL = 1.1;

  /// The step of a recursion is priced for one round, and is assumed to run this many.
  private static final double ASSUMED_ROUNDS = 10;

  /// @param rows the estimated number of output rows
  /// @param needed the output columns that are read above the join
  PhysicalPlan join(
      JoinKind kind,
      JoinInput left,
      JoinInput right,
      List<BoundExpression> on,
      double rows,
      BitSet needed) {
    List<OutputColumn> columns = new ArrayList<>(left.plan().columns());
    JoinCondition condition = JoinCondition.of(on, columns.size(), planner.context());
    if (kind.pairs()) {
      columns.addAll(right.plan().columns());
    }
    Candidate join =
        new Candidate(
            kind, left, right, condition, Collections.unmodifiableList(columns), rows, needed);
    PhysicalPlan hashed = hash(join, null);
    PhysicalPlan best = atRouter(join, hashed);
    if (!(best.operator() instanceof PhysicalOperator.HashJoin hash
        && hash.restriction() != null
        && JoinInput.seeks(hash.restriction().plan()))) {
      best = best.orCheaper(keptAcrossRounds(join));
    }
    // Shards evaluate whole pages, even if only a few rows are consumed.
    best = streaming ? best : best.orCheaper(planner.fragments().of(hashed, best));
    return condition.residual().isEmpty()
            && condition.keys().stream().allMatch(JoinKey::canRestrict)
        ? best
        : best.orCheaper(
            new ParameterizedJoin(planner).of(kind, left.plan(), right, on, needed, best));
  }

  private PhysicalPlan atRouter(Candidate join, PhysicalPlan hashed) {
    JoinInput left = join.left;
    JoinInput right = join.right;
    JoinCondition condition = join.condition;
    PhysicalPlan best = hashed.orCheaper(merge(join));
    if (join.kind == JoinKind.RIGHT || join.kind == JoinKind.FULL) {
      return best;
    }
    JoinSearch search = condition.search();
    if (search != null) {
      Restriction around =
          left.plan().rows() <= Batch.ROWS && right.allows(planner, RuleName.RUNTIME_FILTER)
              ? new SearchRestriction(planner).of(search, left, right)
              : null;
      return around == null ? best : hash(join, around);
    }
    // A subtree is not replanned if sending the keys costs more than reading the subtree.
    if (!right.isTable()
        && left.plan().rows() * CostModel.FILTER_KEY > CostModel.variable(right.plan().cost())) {
      return best;
    }
    List<JoinKey> keys =
        Lists.filter(
            condition.keys(),
            key ->
                key.canRestrict()
                    ? right.estimate().column(key.right()).origin() != null
                    : key.identifiesRightRows()
                        || (key.canBeListed() && right.hasIndexOn(planner, key.right())));
    List<List<JoinKey>> choices = new ArrayList<>(Lists.map(keys, List::of));
    if (keys.size() > 1) {
      choices.addFirst(keys);
    }
    for (List<JoinKey> chosen : choices) {
      PhysicalPlan lookup = lookup(join, chosen);
      best = best.orCheaper(lookup);
      // A runtime filter cannot be much cheaper than a lookup that takes a single request.
      if (lookup == null
          || lookup.cost().total() - left.plan().cost().total() > FILTERED_COST_MIN) {
        best = best.orCheaper(runtimeFilter(join, chosen, false));
      }
      if (lookup == null) {
        best = best.orCheaper(runtimeFilter(join, chosen, true));
      }
    }
    return best;
  }

  private record Candidate(
      JoinKind kind,
      JoinInput left,
      JoinInput right,
      JoinCondition condition,
      List<OutputColumn> columns,
      double rows,
      BitSet needed) {
    PhysicalPlan by(PhysicalOperator operator, Cost cost) {
      return new PhysicalPlan(
          operator,
          columns,
          rows,
          CostModel.width(columns, needed),
          cost.plus(rows * CostModel.ROW),
          false);
    }

    PhysicalPlan hashed(@Nullable Restriction restriction, Cost cost) {
      return by(
          new PhysicalOperator.HashJoin(
              kind, left.plan(), right.plan(), condition, needed, restriction),
          cost);
    }
  }

  private PhysicalPlan hash(Candidate join, @Nullable Restriction filter) {
    PhysicalPlan left = join.left.plan();
    PhysicalPlan right = filter == null ? join.right.plan() : filter.plan();
    long memory = planner.context().memoryBytes();
    double work = CostModel.hash(right.rows(), right.width(), left.rows(), memory);
    if (join.condition.keys().isEmpty()) {
      work +=
          join.condition.search() == null
              ? left.rows() * right.rows() * CostModel.ROW
              : CostModel.sort(right.rows());
    } else if (join.kind == JoinKind.INNER
        && CostModel.fitsInMemory(MISESTIMATE * left.rows(), left.width(), memory)) {
      work =
          Math.min(
              work, REVERSAL * CostModel.hash(left.rows(), left.width(), right.rows(), memory));
    }
    if (filter != null
        && right.operator() instanceof PhysicalOperator.Scan scan
        && !JoinInput.seeks(right)) {
      work += CostModel.resentFilter(left.rows(), scan.path().cost());
    }
    Cost first =
        filter == null
            ? left.cost()
            : left.cost().plus(left.rows() * CostModel.FILTER_KEY).blocking();
    return join.hashed(filter, first.plus(right.cost().blocking()).plus(work));
  }

  /// Returns the hash join that reads its right input once for all rounds of a recursion; null if
  /// the join is not between the work table and rows that stay the same.
  private @Nullable PhysicalPlan keptAcrossRounds(Candidate join) {
    PhysicalPlan left = join.left.plan();
    PhysicalPlan right = join.right.plan();
    BoundQuery.WorkTable working = planner.workTableIn(left);
    if (working == null
        || join.kind == JoinKind.RIGHT
        || join.kind == JoinKind.FULL
        || join.condition.keys().isEmpty()
        || !join.right.isDeterministic()
        || !CostModel.fitsInMemory(
            MISESTIMATE * right.rows(), right.width(), planner.context().memoryBytes())) {
      return null;
    }
    double building = right.cost().total() + right.rows() * CostModel.HASH_INSERT;
    return join.by(
        new PhysicalOperator.HashJoin(
            join.kind, left, right, join.condition, join.needed, null, working),
        left.cost().plus(building / ASSUMED_ROUNDS + left.rows() * CostModel.HASH_PROBE));
  }

  private @Nullable PhysicalPlan lookup(Candidate join, List<JoinKey> keys) {
    if (!join.right.allows(planner, RuleName.LOOKUP_JOIN)) {
      return null;
    }
    PhysicalPlan left = join.left.plan();
    Estimate batch = join.left.estimate().withRows(Math.min(left.rows(), Batch.ROWS));
    JoinInput.Restricted matches =
        join.right.restricted(planner, keys, wanted(join, batch, keys, true));
    PhysicalPlan each = matches.plan();
    if (!JoinInput.seeks(each)
        || !CostModel.fitsInMemory(each.rows(), each.width(), LOOKUP_BYTES_MAX)) {
      return null;
    }
    double batches = left.rows() / batch.rows();
    double hashing = each.rows() * CostModel.HASH_INSERT + batch.rows() * CostModel.HASH_PROBE;
    Cost lookups =
        new Cost(
            each.cost().total(),
            batches * (each.cost().total() + hashing),
            batches * each.cost().roundTrips());
    // Hashing may reorder rows, and would lock rows that match nothing.
    double breakEven =
        join.right.plan().cost().total() * batch.rows() / CostModel.variable(each.cost());
    long rowsMax =
        keepsOrder || join.right.locks()
            ? Long.MAX_VALUE
            : (long) Math.max(breakEven, MISESTIMATE * Math.max(left.rows(), Batch.ROWS));
    Restriction.Mode mode = streaming ? Restriction.Mode.LOOKUP : Restriction.Mode.GATHERED_LOOKUP;
    return join.hashed(
            new Restriction(mode, matches.bindings(keys), each, rowsMax), left.cost().plus(lookups))
        .withSorted(keepsOrder);
  }

  private @Nullable PhysicalPlan runtimeFilter(Candidate join, List<JoinKey> all, boolean byIndex) {
    // A filter on a key that has only one value would be estimated to drop rows, and drop none.
    List<JoinKey> keys =
        Lists.filter(
            all, key -> byIndex || join.right.estimate().column(key.right()).distinct() > 1);
    double rows = join.left.plan().rows();
    int rowsMax =
        streaming ? Batch.ROWS : byIndex ? (int) RuleContext.IN_LIST_ROWS_MAX : FILTER_ROWS_MAX;
    if (keys.isEmpty()
        || rows > rowsMax
        || !CostModel.fitsInMemory(rows, join.left.plan().width(), planner.context().memoryBytes())
        || (streaming && keepsOrder)
        || join.right.plan().cost().total() < FILTERED_COST_MIN
        || !join.right.allows(planner, RuleName.RUNTIME_FILTER)) {
      return null;
    }
    JoinInput.Restricted matches =
        join.right.restricted(planner, keys, wanted(join, join.left.estimate(), keys, byIndex));
    return hash(
        join,
        new Restriction(
            Restriction.Mode.RUNTIME_FILTER,
            matches.bindings(keys),
            matches.plan(),
            streaming || byIndex ? rowsMax : FILTER_ACTUAL_ROWS_MAX));
  }

  private static JoinInput.Keys wanted(
      Candidate join, Estimate left, List<JoinKey> keys, boolean byIndex) {
    boolean oneMatchDecides =
        byIndex
            && !join.kind.pairs()
            && join.condition.residual().isEmpty()
            && keys.size() == join.condition.keys().size();
    return new JoinInput.Keys(
        Lists.map(keys, key -> values(left, List.of(key))),
        values(left, keys),
        byIndex,
        oneMatchDecides ? 1 : RequiredProperties.ALL);
  }

  /// Returns the number of distinct values of some keys, rounded down to three significant bits so
  /// that join orders can share plans.
  private static int values(Estimate left, List<JoinKey> keys) {
    int count = (int) Math.round(left.groups(Lists.map(keys, JoinKey::left)));
    return count & -Math.max(1, Integer.highestOneBit(count) >> 2);
  }

  private @Nullable PhysicalPlan merge(Candidate join) {
    PhysicalPlan hashed = join.right.plan();
    if (!join.left.isTable()
        || CostModel.fitsInMemory(hashed.rows(), hashed.width(), planner.context().memoryBytes())) {
      return null;
    }
    for (JoinKey key : join.condition.keys()) {
      PhysicalPlan left = join.left.ascending(planner, key.left());
      PhysicalPlan right = join.right.ascending(planner, key.right());
      if (left != null && right != null) {
        return join.by(
            new PhysicalOperator.MergeJoin(join.kind, left, right, join.condition, key),
            left.cost()
                .plus(right.cost())
                .plus(CostModel.hash(right.rows(), 0, left.rows(), Long.MAX_VALUE)));
      }
    }
    return null;
  }
}
