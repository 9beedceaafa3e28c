package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.statistics.Selectivity;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Chooses among the ways to read a table.
record AccessPathSelector(List<BoundExpression> predicates, RequiredProperties required) {

  /// More rows than this are not sorted if an index has their order: so they stream.
  private static final int SORTED_ROWS_MAX = 200_000;

  private static final int SHARDS_GAIN_MIN = 3;

  /// Returns the cheapest path, given that what is not in the order must be sorted, and that of
  /// what is only a part may have to be read.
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
                ? Math.min(rows, (double) required.rowsEach() * combinations(predicates))
                : rows;
        cost = path.cost() * read / rows + CostModel.sort(read);
      }
      if (cost < least) {
        least = cost;
        best = path;
      }
    }
    return best;
  }

  /// Returns what it costs to read the first rows of a path.
  static double costOfFirst(AccessPath path, long rows) {
    return path.cost() * Math.min(1, (rows + 1.0) / Math.max(1, path.rows()));
  }

  /// Returns a path without order if it is cheaper that shards find few among many rows, which are
  /// then sorted. For the first few rows no estimate decides that: the scan adapts as it runs.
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

  /// Returns another path if shards go through all of its rows much sooner than those of the one
  /// that was chosen are fetched. Much, since that is more work for the cluster than time.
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

  /// Returns an order of a table's rows as indexes say it: without what follows the primary key,
  /// and with the usual place for a NULL that cannot be.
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

  /// Returns whether a path's rows come in the order that is welcome.
  boolean delivers(AccessPath path) {
    return !required.order().isEmpty()
        && !path.orderedPerValue()
        && ordered(path, required.order(), fixed(predicates, false));
  }

  /// Returns whether only the first rows are wanted for each combination of the values that
  /// conditions name, and a path's come in the order that says which these are.
  boolean deliversEach(AccessPath path) {
    return required.rowsEach() < Long.MAX_VALUE
        && ordered(path, required.order(), fixed(predicates, true));
  }

  private static boolean ordered(AccessPath path, List<SortKey> order, Set<Integer> fixed) {
    int at = 0;
    for (SortKey wanted : order) {
      BoundExpression.Column column = Comparisons.sortedColumn(wanted.expression());
      if (column == null) {
        return false;
      }
      if (isFixed(wanted, fixed)) {
        continue;
      }
      while (at < path.ordering().size() && isFixed(path.ordering().get(at), fixed)) {
        at++;
      }
      if (at == path.ordering().size() || !same(path.ordering().get(at), wanted, column.index())) {
        return false;
      }
      at++;
    }
    return true;
  }

  /// Texts that are equal in a nondeterministic collation may differ in another.
  private static boolean isFixed(SortKey key, Set<Integer> fixed) {
    return fixed.contains(index(key))
        && (key.expression() instanceof BoundExpression.Column
            || !Comparisons.readsNondeterministic(key.expression()));
  }

  private static boolean same(SortKey given, SortKey wanted, int column) {
    return index(given) == column
        && given.expression().type().collatesLike(wanted.expression().type())
        && given.descending() == wanted.descending()
        && given.nullsFirst() == wanted.nullsFirst();
  }

  private static int index(SortKey key) {
    return Comparisons.columnIndex(key.expression());
  }

  /// Returns how many combinations there are of values that conditions name.
  private static double combinations(List<BoundExpression> conditions) {
    double count = 1;
    for (BoundExpression condition : conditions) {
      Comparison in = Comparison.of(condition);
      if (in != null && in.kind() == Comparison.Kind.IN) {
        count *= Math.max(1, Selectivity.length(in));
      }
    }
    return count;
  }

  /// Returns the columns that have one value in all rows.
  ///
  /// @param each whether in those for which conditions name the same values, of several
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
