package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.statistics.Selectivity;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Chooses among the access paths of a table.
record AccessPathSelector(TableAccess access, RequiredProperties required) {

  /// Above this many rows, an index that provides the order is preferred to a sort, so that the
  /// rows stream.
  private static final int SORTED_ROWS_MAX = 200_000;

  private static final int SHARDS_GAIN_MIN = 3;

  /// Returns the cheapest path. A path without the required order pays for a sort, and a path with
  /// it may be read only partially.
  AccessPath choose(List<AccessPath> paths) {
    AccessPath best = paths.getFirst();
    if (required.order().isEmpty() && required.rowsEach() == Long.MAX_VALUE) {
      return best;
    }
    double least = Double.MAX_VALUE;
    for (AccessPath path : paths) {
      double cost;
      if (delivers(path)) {
        cost = costOfFirst(path, required.rowsMax());
      } else {
        double rows = Math.max(1, path.rows());
        double read =
            deliversEach(path)
                ? Math.min(rows, (double) required.rowsEach() * combinations(access.conditions()))
                : rows;
        cost = path.cost() * read / rows + (required.order().isEmpty() ? 0 : CostModel.sort(read));
      }
      if (cost < least) {
        least = cost;
        best = path;
      }
    }
    return best;
  }

  /// Returns the cost of reading the first rows of a path.
  static double costOfFirst(AccessPath path, long rows) {
    return path.cost() * Math.min(1, (rows + 1.0) / Math.max(1, path.rows()));
  }

  /// Returns an unordered path if filtering at the shards and then sorting is cheaper than the
  /// ordered path. For a small limit, estimates do not decide this: the scan adapts at run time.
  AccessPath orSorted(AccessPath ordered, List<AccessPath> paths) {
    if (!delivers(ordered)
        || required.rowsMax() < Batch.ROWS
        || required.rowsEach() < Long.MAX_VALUE
        || ordered.rows() > SORTED_ROWS_MAX) {
      return ordered;
    }
    AccessPath other = bestInAnyOrder(Lists.filter(paths, path -> path.index() == ordered.index()));
    return other.costInAnyOrder() + CostModel.sort(other.rows())
                < costOfFirst(ordered, required.rowsMax())
            && other.costInAnyOrder() < other.cost()
        ? other.inAnyOrder()
        : ordered;
  }

  /// Returns another path if scanning it at the shards is much faster than fetching the rows of the
  /// chosen path. The gain must be large, because such a scan loads the cluster more than its
  /// latency suggests.
  AccessPath orAtShards(AccessPath chosen, List<AccessPath> paths) {
    if (chosen.guessed()
        || required.rowsEach() < Long.MAX_VALUE
        || delivers(chosen)
        || (required.order().isEmpty() && required.rowsMax() < Long.MAX_VALUE)) {
      return chosen;
    }
    AccessPath other = bestInAnyOrder(paths);
    return SHARDS_GAIN_MIN * other.costInAnyOrder() < chosen.costInAnyOrder()
        ? other.inAnyOrder()
        : chosen;
  }

  static AccessPath bestInAnyOrder(List<AccessPath> paths) {
    return Collections.min(paths, Comparator.comparingDouble(AccessPath::costInAnyOrder));
  }

  /// Normalizes a sort order to match index orderings. It drops the keys after the primary key, and
  /// uses the default NULL placement for `NOT NULL` columns.
  static List<SortKey> plain(List<SortKey> order, RelationDescriptor table) {
    List<SortKey> plain = new ArrayList<>(order.size());
    Set<Integer> seen = new HashSet<>();
    for (SortKey key : order) {
      if (!table.key().isEmpty() && seen.containsAll(table.key())) {
        break;
      }
      boolean own =
          key.expression() instanceof BoundExpression.Column column && column.levelsUp() == 0;
      if (own) {
        seen.add(index(key));
      }
      boolean notNull = own && table.columns().get(index(key)).notNull();
      plain.add(notNull ? new SortKey(key.expression(), key.descending(), key.descending()) : key);
    }
    return plain;
  }

  /// Returns whether a path returns its rows in the interesting order.
  boolean delivers(AccessPath path) {
    return !required.order().isEmpty()
        && !path.orderedPerValue()
        && ordered(path, required.order(), fixed(access.conditions(), false))
        && (!needsSecondPass() || (required.topN() != null && access.lock() == null));
  }

  /// Returns the required order without its fixed columns if an index would have it by {@linkplain
  /// LossyKeys lossy keys}; otherwise an empty list.
  List<SortKey> lossyOrder() {
    return lossyOrder(false);
  }

  private List<SortKey> lossyOrder(boolean each) {
    if (!Lists.any(required.order(), AccessPathSelector::isLossy)) {
      return List.of();
    }
    Set<Integer> fixed = fixed(access.conditions(), each);
    List<SortKey> order = Lists.filter(required.order(), key -> !isFixed(key, fixed));
    return Lists.any(order, AccessPathSelector::isLossy) ? order : List.of();
  }

  private static boolean isLossy(SortKey key) {
    return LossyKeys.isLossy(key.expression().type());
  }

  /// Returns whether an ordered scan can only find a bound for the first rows, which a second scan
  /// then reads.
  boolean needsSecondPass() {
    List<SortKey> order = lossyOrder();
    return !order.isEmpty() && !PhysicalOperator.Scan.readsNoRowLate(access.relation(), order);
  }

  /// Returns whether there is a row limit for each combination of `IN` values, and the path returns
  /// the rows of each combination in the required order.
  boolean deliversEach(AccessPath path) {
    return required.rowsEach() < Long.MAX_VALUE
        && path.disjuncts() == 0
        && ordered(path, required.order(), fixed(access.conditions(), true))
        && lossyOrder(true).isEmpty();
  }

  private static boolean ordered(AccessPath path, List<SortKey> order, Set<Integer> fixed) {
    int at = 0;
    for (SortKey wanted : order) {
      if (Comparisons.sortedColumn(wanted.expression()) == null && index(wanted) >= 0) {
        return false; // A column of another type may have another order.
      }
      if (isFixed(wanted, fixed)) {
        continue;
      }
      while (at < path.ordering().size() && isFixed(path.ordering().get(at), fixed)) {
        at++;
      }
      if (at == path.ordering().size() || !same(path.ordering().get(at), wanted)) {
        return false;
      }
      at++;
    }
    return true;
  }

  /// Strings that are equal in a nondeterministic collation may differ in another collation.
  private static boolean isFixed(SortKey key, Set<Integer> fixed) {
    return fixed.contains(index(key))
        && (key.expression() instanceof BoundExpression.Column
            || !Comparisons.readsNondeterministic(key.expression()));
  }

  private static boolean same(SortKey given, SortKey wanted) {
    return index(given) == index(wanted)
        && (index(given) >= 0
            || (given.expression().type().equals(wanted.expression().type())
                && Comparison.subject(given.expression())
                    .equals(Comparison.subject(wanted.expression()))))
        && given.expression().type().collatesLike(wanted.expression().type())
        && given.descending() == wanted.descending()
        && given.nullsFirst() == wanted.nullsFirst();
  }

  private static int index(SortKey key) {
    return Comparisons.columnIndex(key.expression());
  }

  /// Returns the number of value combinations of the `IN` predicates.
  private static double combinations(List<BoundExpression> conditions) {
    return Math.max(1, Selectivity.combinations(Comparison.among(conditions)));
  }

  /// Returns the columns that equality predicates fix to a single value.
  ///
  /// @param each whether to include `IN` columns, which are fixed within each combination of values
  private static Set<Integer> fixed(List<BoundExpression> conditions, boolean each) {
    Set<Integer> fixed = new HashSet<>();
    for (BoundExpression condition : conditions) {
      if (each
          && condition instanceof BoundExpression.QuantifiedArray in
          && !in.all()
          && Operators.isEquality(in.function().id())
          && in.left() instanceof BoundExpression.Column column
          && column.levelsUp() == 0) {
        fixed.add(column.index());
      }
      if (condition instanceof BoundExpression.Call call
          && Operators.isEquality(call.function().id())
          && call.arguments().size() == 2) {
        BoundExpression left = call.arguments().getFirst();
        BoundExpression right = call.arguments().getLast();
        if (left instanceof BoundExpression.Column column
            && column.levelsUp() == 0
            && Conjuncts.columns(right).isEmpty()) {
          fixed.add(column.index());
        }
      }
    }
    return fixed;
  }
}
