package io.halcyon.sql.plan.physical;

import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.RuntimeValue;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.plan.logical.LockPlan;
import io.halcyon.sql.plan.logical.SearchValidation;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The operator of one {@link PhysicalPlan} node. If an operator holds a logical node, that node
/// supplies the expressions and `input` supplies the rows.

public sealed interface PhysicalOperator {
  /// Returns the inputs that are expected to run, without the fallbacks of adaptive operators.
  default List<PhysicalPlan> inputs() {
    return List.of();
  }

  /// An operator with one input.
  sealed interface Unary extends PhysicalOperator {
    PhysicalPlan input();

    @Override
    default List<PhysicalPlan> inputs() {
      return List.of(input());
    }
  }

  /// An operator with two inputs.
  sealed interface Binary extends PhysicalOperator {
    PhysicalPlan left();

    PhysicalPlan right();

    @Override
    default List<PhysicalPlan> inputs() {
      return List.of(left(), right());
    }
  }

  /// A leaf other than a table: values, functions, a work table or the result of DML.
  record Source(BoundQuery leaf) implements PhysicalOperator {}

  /// Reads a table. The shards evaluate predicates and top-N on long unordered ranges.
  ///
  /// @param bounds the predicates of the access that bound the keys
  /// @param topN which rows are needed; null for all. With a fallback, it has the leading keys of
  ///   the fallback's top-N, in whose order the path reads, and the peers of the last row are
  ///   needed too
  /// @param fallback the unordered scan that takes over once this ordered scan has cost as much as
  ///   the fallback would
  /// @param lossyOrder the required order, without its fixed columns, if the path has it only as
  ///   far as lossy keys do; execution then corrects it. Otherwise empty
  record Scan(
      TableAccess access,
      AccessPath path,
      List<BoundExpression> bounds,
      @Nullable TopN topN,
      @Nullable Scan fallback,
      List<SortKey> lossyOrder)
      implements PhysicalOperator {
    /// Creates a scan that promises no order.
    public Scan(
        TableAccess access, AccessPath path, List<BoundExpression> bounds, @Nullable TopN topN) {
      this(access, path, bounds, topN, null, List.of());
    }

    /// Returns whether a scan in a lossy order reads no row later than it is due. That holds for
    /// ascending `char(n)` keys, unless partitions are merged.
    public static boolean readsNoRowLate(RelationDescriptor table, List<SortKey> lossyOrder) {
      return !table.partitioned()
          && lossyOrder.stream()
              .allMatch(key ->
                  !LossyKeys.isLossy(key.expression().type())
                      || (LossyKeys.isPadded(key.expression().type()) && !key.descending()));
    }
  }

  /// Reads a table by one scan for each operand of an `OR`. Either each scan excludes the rows of
  /// the earlier ones, or a {@link Distinct} follows.
  record IndexUnion(RelationDescriptor table, List<PhysicalPlan> inputs)
      implements PhysicalOperator {}

  /// Returns the rows of each input in turn.
  record Append(List<PhysicalPlan> inputs) implements PhysicalOperator {}

  /// @param rowsWanted the number of output rows needed; volatile functions are called only as far
  ///   as these require
  record Filter(PhysicalPlan input, List<BoundExpression> predicates, long rowsWanted)
      implements Unary {}

  /// @param predicates over the projected rows
  /// @param rowsWanted as for {@link Filter}
  record Project(
      PhysicalPlan input,
      List<BoundExpression> expressions,
      List<BoundExpression> predicates,
      long rowsWanted)
      implements Unary {}

  /// Reorders or drops columns.
  record Rearrange(PhysicalPlan input, List<Integer> places) implements Unary {}

  /// @param atShards whether the input is a {@link Scan} or {@link ShardFragment} whose shards may
  ///   aggregate partially
  record Aggregate(PhysicalPlan input, BoundQuery.Group group, boolean atShards) implements Unary {}

  record GroupingSets(PhysicalPlan input, BoundQuery.GroupingSets group) implements Unary {}

  record Window(PhysicalPlan input, BoundQuery.Windows windows) implements Unary {}

  /// @param rowsMax how many of the first rows are needed
  record Sort(PhysicalPlan input, List<SortKey> keys, long rowsMax) implements Unary {}

  record Distinct(PhysicalPlan input) implements Unary {}

  /// Keeps the first of adjacent rows with equal keys.
  record Unique(PhysicalPlan input, List<SortKey> keys) implements Unary {}

  record Limit(PhysicalPlan input, LimitBounds bounds) implements Unary {}

  /// A limit that only execution can evaluate. It is replanned with its values, because they decide
  /// how many rows may be locked.
  ///
  /// @param input the plan for all rows, which supplies the estimates
  record DeferredLimit(PhysicalPlan input, BoundQuery.Limit limit, BitSet needed)
      implements Unary {}

  /// `INTERSECT` or `EXCEPT`.
  record SetOperation(PhysicalPlan left, PhysicalPlan right, boolean intersect, boolean all)
      implements Binary {}

  /// Reads the materialized rows of a CTE.
  ///
  /// @param direct runs instead if the rows are read only once; null if they have several readers
  record CommonTableScan(BoundQuery.CommonTable.Definition table, @Nullable PhysicalPlan direct)
      implements PhysicalOperator {}

  record RecursiveUnion(PhysicalPlan left, PhysicalPlan right, BoundQuery.Recursion recursion)
      implements Binary {}

  /// Locks candidate rows and rechecks those that have changed.
  ///
  /// @param validation how the reads of rows that are not locked are validated
  record Lock(
      PhysicalPlan input,
      LockPlan locks,
      BitSet needed,
      long rowsWanted,
      SearchValidation validation)
      implements Unary {}

  /// Matches the left rows against right rows that it holds in memory.
  ///
  /// @param needed the columns that are read above it
  /// @param restriction null to read the whole right input
  /// @param keptFor the work table of the recursion whose rounds share the hash table; else null
  record HashJoin(
      JoinKind kind,
      PhysicalPlan left,
      PhysicalPlan right,
      JoinCondition condition,
      BitSet needed,
      @Nullable Restriction restriction,
      BoundQuery.@Nullable WorkTable keptFor)
      implements Binary {
    public HashJoin(
        JoinKind kind,
        PhysicalPlan left,
        PhysicalPlan right,
        JoinCondition condition,
        BitSet needed,
        @Nullable Restriction restriction) {
      this(kind, left, right, condition, needed, restriction, null);
    }

    @Override
    public List<PhysicalPlan> inputs() {
      return List.of(left, restriction == null ? right : restriction.plan());
    }

    /// Returns the columns of both inputs that it compares or passes on.
    public BitSet used() {
      BitSet used = Conjuncts.columns(condition.equalities());
      used.or(Conjuncts.columns(condition.residual()));
      used.or(needed);
      return used;
    }

    /// Returns the used columns of the right input, by their indexes in that input.
    public List<Integer> rightColumns() {
      int first = left.columns().size();
      return used().get(first, first + right.columns().size()).stream().boxed().toList();
    }
  }

  /// Runs its input at all shards of the leftmost table in parallel, and gathers the results.
  ///
  /// @param input a {@link Scan} under any {@link ShardJoin} and {@link Rearrange} nodes
  /// @param fallback returns the same rows if the shards cannot join; null if there is no join
  record ShardFragment(PhysicalPlan input, @Nullable PhysicalPlan fallback) implements Unary {}

  /// A join within a {@link ShardFragment}.
  ///
  /// @param join is also how the router joins the rows that a shard returns unjoined
  /// @param colocated whether each shard scans its own part of the right input; the first keys are
  ///   the shard key then. Otherwise the router reads that input and broadcasts it
  record ShardJoin(HashJoin join, boolean colocated) implements Binary {
    @Override
    public PhysicalPlan left() {
      return join.left();
    }

    @Override
    public PhysicalPlan right() {
      return join.right();
    }
  }

  /// Joins inputs that are sorted in ascending key order.
  record MergeJoin(
      JoinKind kind, PhysicalPlan left, PhysicalPlan right, JoinCondition condition, JoinKey key)
      implements Binary {}

  /// Runs the right side of a lateral join as a subquery of the input.
  record LateralJoin(PhysicalPlan input, BoundQuery.Join join) implements Unary {}

  /// Counts the rows of inner joins for the {@link TopNDriver} that is their leftmost input.
  record TopNJoin(PhysicalPlan input, int slot) implements Unary {}

  /// Stops an ordered input once its {@link TopNJoin} has returned `count` rows. The rows that it
  /// has already emitted are still joined, and no later row can sort before them.
  ///
  /// @param presorted the input's order if it has only the leading keys of the top-N, so that it
  ///   may stop only where they change; otherwise empty
  record TopNDriver(PhysicalPlan input, int slot, int count, List<SortKey> presorted)
      implements Unary {}

  /// Finds the last of the first `count` distinct values of a column, and groups only the rows up
  /// to that value.
  ///
  /// @param input groups the rows up to `bound`
  /// @param fallback groups all rows, if the probes do not find enough values
  /// @param probes plans that return the first rows; all but the first start after `bound`
  record TopNGroups(
      PhysicalPlan input,
      PhysicalPlan fallback,
      List<PhysicalPlan> probes,
      int column,
      int count,
      RuntimeValue bound)
      implements Unary {}
}
