package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.Ranking;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.RelationDescriptor;
import io.halcyon.sql.bind.SortKey;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Chooses among the ways to read a table. Stateless.
final class Paths {
  private static final double SORT_COST = 0.2;

  /// More rows than this are not sorted if an index has their order: so they stream.
  private static final int SORTED_ROWS_MAX = 200_000;

  private static final int SHARDS_GAIN_MIN = 3;

  private Paths() {}

  /// Returns the cheapest path, given that what is not in the order must be sorted, and that of
  /// what is only a part may have to be read.
  static AccessPath choose(List<AccessPath> paths, Request request) {
    AccessPath best = paths.getFirst();
    if (request.order().isEmpty() && request.rowsEach() == Long.MAX_VALUE) {
      return best;
    }
    double least = Double.MAX_VALUE;
    for (AccessPath path : paths) {
      double cost;
      if (delivers(path, request)) {
        cost = costOfFirst(path, request.rowsMax());
      } else {
        double rows = Math.max(1, path.rows());
        double read =
            deliversEach(path, request)
                ? Math.min(rows, (double) request.rowsEach() * combinations(request.conditions()))
                : rows;
        cost = path.cost() * read / rows + sortCost(read);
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

  private static double sortCost(double rows) {
    return SORT_COST * rows * Math.log(rows + 2);
  }

  /// Returns a path without order if it is cheaper that shards find few among many rows, which are
  /// then sorted. For the first few rows no estimate decides that: see {@link FirstFound}.
  static AccessPath orSorted(AccessPath ordered, List<AccessPath> paths, Request request) {
    if (!delivers(ordered, request)
        || request.rowsMax() < Batch.ROWS
        || request.rowsEach() < Long.MAX_VALUE
        || ordered.rows() > SORTED_ROWS_MAX) {
      return ordered;
    }
    AccessPath other = bestInAnyOrder(Lists.filter(paths, path -> path.index() == ordered.index()));
    return other.costInAnyOrder() + sortCost(other.rows()) < costOfFirst(ordered, request.rowsMax())
            && other.costInAnyOrder() < other.cost()
        ? other.inAnyOrder()
        : ordered;
  }

  /// Returns another path if shards go through all of its rows much sooner than those of the one
  /// that was chosen are fetched. Much, since that is more work for the cluster than time.
  static AccessPath orAtShards(AccessPath chosen, List<AccessPath> paths, Request request) {
    if (chosen.guessed()
        || request.rowsEach() < Long.MAX_VALUE
        || delivers(chosen, request)
        || (request.order().isEmpty() && request.rowsMax() < Long.MAX_VALUE)) {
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
  static boolean delivers(AccessPath path, Request request) {
    return !request.order().isEmpty()
        && !path.apart()
        && ordered(path, request.order(), fixed(request.conditions(), false));
  }

  /// Returns whether only the first rows are wanted for each combination of the values that
  /// conditions name, and a path's come in the order that says which these are.
  static boolean deliversEach(AccessPath path, Request request) {
    return request.rowsEach() < Long.MAX_VALUE
        && ordered(path, request.order(), fixed(request.conditions(), true));
  }

  private static boolean ordered(AccessPath path, List<SortKey> order, Set<Integer> fixed) {
    int at = 0;
    for (SortKey wanted : order) {
      if (!(wanted.expression() instanceof BoundExpression.Column column)
          || column.levelsUp() > 0) {
        return false;
      }
      if (fixed.contains(column.index())) {
        continue;
      }
      while (at < path.ordering().size() && fixed.contains(index(path.ordering().get(at)))) {
        at++;
      }
      if (at == path.ordering().size() || !same(path.ordering().get(at), wanted, column.index())) {
        return false;
      }
      at++;
    }
    return true;
  }

  private static boolean same(SortKey given, SortKey wanted, int column) {
    return index(given) == column
        && given.descending() == wanted.descending()
        && given.nullsFirst() == wanted.nullsFirst();
  }

  private static int index(SortKey key) {
    return key.expression() instanceof BoundExpression.Column column ? column.index() : -1;
  }

  /// Returns how many combinations there are of values that conditions name.
  private static long combinations(List<BoundExpression> conditions) {
    long count = 1;
    for (BoundExpression condition : conditions) {
      if (condition instanceof BoundExpression.QuantifiedArray in
          && in.array() instanceof BoundExpression.Constant(_, _, _, SqlArray values)) {
        count *= Math.max(1, values.size());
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

  /// Returns a ranking of a projection's rows as one of its input's; null if there is none.
  static @Nullable Ranking below(@Nullable Ranking ranking, List<BoundExpression> expressions) {
    if (ranking == null
        || !ranking.expressions().stream()
            .allMatch(key -> Conjuncts.substitutable(key, expressions))) {
      return null;
    }
    Ranking below = ranking.with(key -> Conjuncts.substitute(key, expressions::get));
    return below.expressions().stream().allMatch(Conjuncts::movable) ? below : null;
  }

  /// Returns an order of a projection's columns as one of its input's; as much of it as there is.
  static List<SortKey> below(List<SortKey> order, List<BoundExpression> expressions) {
    List<SortKey> below = new ArrayList<>();
    for (SortKey key : order) {
      if (!(key.expression() instanceof BoundExpression.Column column)
          || !(expressions.get(column.index()) instanceof BoundExpression.Column source)
          || source.levelsUp() > 0) {
        return List.of();
      }
      below.add(new SortKey(source, key.descending(), key.nullsFirst()));
    }
    return below;
  }
}
