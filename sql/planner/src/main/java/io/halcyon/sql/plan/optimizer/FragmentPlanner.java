package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.RuntimeValue;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.plan.logical.PlanningContext;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.physical.Binding;
import io.halcyon.sql.plan.physical.Cost;
import io.halcyon.sql.plan.physical.JoinCondition;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.plan.physical.Restriction;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Proposes to run a left-deep chain of hash joins at the shards of its leftmost table. One
/// instance per plan.
///
/// ```
/// HashJoin(Scan a, b)  =>  ShardFragment(ShardJoin(Scan a, b))
/// ```
final class FragmentPlanner {
  /// A shorter scan is read by the router in a few pages.
  static final double SCANNED_ROWS_MIN = 5_000;

  /// The limit for all joins of a fragment together. It is half of the execution limit, since sizes
  /// are estimates.
  private static final double BROADCAST_BYTES_MAX = 1 << 20;

  /// The minimum width counted per row, which bounds the size of a shard's hash tables.
  private static final int BROADCAST_WIDTH_MIN = 16;

  /// With more right rows for each left row, shards would return most batches unjoined.
  private static final double FAN_OUT_MAX = 16;

  /// Each join takes memory at the shards.
  private static final int JOINS_MAX = 8;

  private final PlanningContext context;
  private final BoundQuery query;
  private final IdentityHashMap<PhysicalPlan, Optional<Pipeline>> known = Maps.fewByIdentity();
  private @Nullable Boolean allowed;

  /// @param plan the plan, whose cost excludes sending its rows to the router
  /// @param scanned the number of entries scanned in the leftmost table
  private record Pipeline(
      PhysicalPlan plan,
      Distribution distribution,
      double scanned,
      int joins,
      double broadcastBytes) {}

  FragmentPlanner(PlanningContext context, BoundQuery query) {
    this.context = context;
    this.query = query;
  }

  /// Returns a plan that runs joins at the shards, or null if they cannot be pushed down.
  ///
  /// @param fallback a plan that returns the same rows
  @Nullable PhysicalPlan of(PhysicalPlan joins, PhysicalPlan fallback) {
    if (joins.operator() instanceof PhysicalOperator.ShardFragment) {
      return joins;
    }
    Pipeline pipeline = derive(joins);
    if (pipeline == null || pipeline.joins == 0) {
      return null;
    }
    PhysicalPlan plan = pipeline.plan;
    known.put(plan, Optional.of(pipeline));
    return plan.under(new PhysicalOperator.ShardFragment(plan, atRouter(fallback)))
        .estimated(plan.rows(), plan.cost().plus(CostModel.transfer(plan.rows(), plan.width())));
  }

  /// Keeps a fallback from trying the same fragment again.
  private static PhysicalPlan atRouter(PhysicalPlan plan) {
    return switch (plan.operator()) {
      case PhysicalOperator.ShardFragment fragment -> Objects.requireNonNull(fragment.fallback());
      case PhysicalOperator.Rearrange(var input, var places) ->
          plan.under(new PhysicalOperator.Rearrange(atRouter(input), places));
      default -> plan;
    };
  }

  /// A fallback reads broadcast inputs a second time, so the query must have no side effects.
  private boolean isAllowed() {
    if (allowed == null) {
      allowed = DeterminismAnalyzer.isDeterministic(query);
    }
    return allowed;
  }

  private @Nullable Pipeline pipeline(PhysicalPlan plan) {
    Optional<Pipeline> found = known.get(plan);
    if (found == null) {
      found = Optional.ofNullable(derive(plan));
      known.put(plan, found);
    }
    return found.orElse(null);
  }

  private @Nullable Pipeline derive(PhysicalPlan plan) {
    return switch (plan.operator()) {
      case PhysicalOperator.Scan scan when Shippable.scan(plan) != null -> scan(plan, scan);
      case PhysicalOperator.ShardFragment fragment -> pipeline(fragment.input());
      case PhysicalOperator.HashJoin join -> cheaper(join(plan, join), commuted(plan, join));
      case PhysicalOperator.Rearrange(var input, var places) -> {
        Pipeline below = pipeline(input);
        yield below == null
            ? null
            : new Pipeline(
                Planner.rearranged(below.plan, places.stream().mapToInt(Integer::intValue)),
                below.distribution.rearranged(places),
                below.scanned,
                below.joins,
                below.broadcastBytes);
      }
      default -> null;
    };
  }

  private @Nullable Pipeline scan(PhysicalPlan plan, PhysicalOperator.Scan scan) {
    TableDescriptor table = context.profile(scan.access().relation()).table();
    return table.temporary() || plan.columns().size() != table.columns().size()
        ? null
        : new Pipeline(
            plan.estimated(
                plan.rows(), plan.cost().plus(-CostModel.transfer(plan.rows(), plan.width()))),
            Distribution.of(table, scan.path().index()),
            scan.path().cost(),
            0,
            0);
  }

  private @Nullable Pipeline join(PhysicalPlan plan, PhysicalOperator.HashJoin join) {
    JoinCondition on = join.condition();
    Pipeline left = pipeline(join.left());
    if (left == null
        || left.scanned < SCANNED_ROWS_MIN
        || left.joins == JOINS_MAX
        || plan.rows() > FAN_OUT_MAX * left.scanned
        || join.kind() == JoinKind.RIGHT
        || join.kind() == JoinKind.FULL
        || on.keys().isEmpty()
        || !isAllowed()
        || !Shippable.all(on.equalities())
        || !Shippable.all(on.residual())) {
      return null;
    }
    Pipeline colocated =
        context.isEnabled(RuleName.COLOCATED_JOIN) ? colocated(plan, join, left) : null;
    Pipeline broadcast =
        context.isEnabled(RuleName.BROADCAST_JOIN) ? broadcast(plan, join, left) : null;
    return cheaper(colocated, broadcast);
  }

  private static @Nullable Pipeline cheaper(@Nullable Pipeline one, @Nullable Pipeline other) {
    return one == null || (other != null && other.plan.cost().total() < one.plan.cost().total())
        ? other
        : one;
  }

  /// Tries an inner join at the shards of its right input: the router prefers the small input on
  /// the left, for lookups and runtime filters.
  private @Nullable Pipeline commuted(PhysicalPlan plan, PhysicalOperator.HashJoin join) {
    if (join.kind() != JoinKind.INNER
        || join.restriction() == null
        || !context.isEnabled(RuleName.REORDER_JOINS)
        || pipeline(join.right()) == null
        || !Shippable.all(join.condition().residual())) {
      return null;
    }
    int width = plan.columns().size();
    int shift = join.right().columns().size();
    List<Integer> places = IntStream.range(0, width).mapToObj(i -> (i + shift) % width).toList();
    List<OutputColumn> columns = new ArrayList<>(plan.columns());
    Collections.rotate(columns, shift);
    BitSet needed = new BitSet();
    join.needed().get(0, width).stream().forEach(column -> needed.set(places.get(column)));
    List<BoundExpression> on =
        Lists.map(
            Conjuncts.union(join.condition().equalities(), join.condition().residual()),
            each -> BoundTrees.remap(each, places::get));
    var swapped =
        new PhysicalOperator.HashJoin(
            JoinKind.INNER,
            /* left= */ join.right(),
            /* right= */ join.left(),
            JoinCondition.of(on, shift, context),
            needed,
            null);
    return derive(
        plan.under(
            new PhysicalOperator.Rearrange(
                new PhysicalPlan(
                    swapped, List.copyOf(columns), plan.rows(), plan.width(), plan.cost(), false),
                places)));
  }

  private @Nullable Pipeline broadcast(
      PhysicalPlan plan, PhysicalOperator.HashJoin join, Pipeline left) {
    PhysicalPlan right = join.right();
    double bytes = right.rows() * Math.max(BROADCAST_WIDTH_MIN, right.width());
    if (left.broadcastBytes + bytes > BROADCAST_BYTES_MAX
        || !CostModel.fitsInMemory(right.rows(), right.width(), context.memoryBytes())
        || Lists.any(
            join.rightColumns(), column -> !Shippable.type(right.columns().get(column).type()))) {
      return null;
    }
    return extended(
        plan,
        left,
        new PhysicalOperator.ShardJoin(
            new PhysicalOperator.HashJoin(
                join.kind(), left.plan, right, join.condition(), join.needed(), null),
            false),
        right
            .cost()
            .blocking()
            .plus(CostModel.broadcast(right.rows(), right.width(), left.scanned)),
        bytes);
  }

  private @Nullable Pipeline colocated(
      PhysicalPlan plan, PhysicalOperator.HashJoin join, Pipeline left) {
    Pipeline right = pipeline(join.right());
    if (right == null
        || !(right.plan.operator() instanceof PhysicalOperator.Scan scan)
        || right.scanned > FAN_OUT_MAX * left.scanned) {
      return null;
    }
    JoinCondition on = join.condition();
    List<JoinKey> shardKey = left.distribution.colocating(on.keys(), right.distribution);
    if (shardKey.isEmpty()) {
      return null;
    }
    List<JoinKey> keys = new ArrayList<>(shardKey);
    keys.addAll(Lists.filter(on.keys(), key -> !shardKey.contains(key)));
    return extended(
        plan,
        left,
        new PhysicalOperator.ShardJoin(
            new PhysicalOperator.HashJoin(
                join.kind(),
                left.plan,
                right.plan,
                new JoinCondition(List.copyOf(keys), on.equalities(), on.residual(), null),
                join.needed(),
                lookup(right.plan, scan, shardKey)),
            true),
        right.plan.cost().plus(right.plan.rows() * CostModel.WINDOW_INSERT * CostModel.PARALLEL),
        0);
  }

  /// Plans how the router reads the matches of a batch that a shard has not joined.
  private Restriction lookup(PhysicalPlan right, PhysicalOperator.Scan scan, List<JoinKey> keys) {
    TableAccess all = scan.access();
    List<Binding> bindings = new ArrayList<>();
    List<BoundExpression> conditions = new ArrayList<>(all.conditions());
    for (JoinKey key : keys) {
      RuntimeValue values = context.runtimeValue(key.arrayType(), Batch.ROWS);
      bindings.add(new Binding(values, Binding.Summary.VALUES, key.left()));
      conditions.add(key.restriction(values));
    }
    TableAccess matches =
        new TableAccess(all.relation(), all.columns(), conditions, all.rowsMax(), null);
    return new Restriction(
        Restriction.Mode.RUNTIME_FILTER,
        List.copyOf(bindings),
        right.under(new PhysicalOperator.Scan(matches, scan.path(), scan.bounds(), null)),
        Long.MAX_VALUE);
  }

  private static Pipeline extended(
      PhysicalPlan plan,
      Pipeline left,
      PhysicalOperator.ShardJoin step,
      Cost ofRight,
      double broadcastBytes) {
    double work =
        CostModel.PARALLEL
            * (left.plan.rows() * CostModel.HASH_PROBE + plan.rows() * CostModel.ROW);
    return new Pipeline(
        plan.under(step)
            .estimated(plan.rows(), left.plan.cost().plus(ofRight).plus(work))
            .withSorted(false),
        step.join().kind() == JoinKind.INNER
            ? left.distribution.joined(step.join().condition().keys(), left.plan.columns().size())
            : left.distribution,
        left.scanned,
        left.joins + 1,
        left.broadcastBytes + broadcastBytes);
  }
}
