package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds `GROUP BY`, and expands `ROLLUP`, `CUBE` and `GROUPING SETS` to the sets that they stand
/// for (PostgreSQL's manual, 7.2.4).
final class GroupingSetBinder {
  private static final int SETS_MAX = 4_096;
  private static final int CUBE_MAX = 12;

  private final Function<Expression, Key> binder;
  private final List<Key> keys = new ArrayList<>();

  /// A grouping key. Equal columns of the select list are distinct keys, which grouping sets omit
  /// independently.
  ///
  /// @param column the key's index in the select list; -1 if it is not in the list
  record Key(BoundExpression expression, int column) {}

  /// A bound `GROUP BY` clause.
  ///
  /// @param keys the keys of all sets
  /// @param sets the grouping sets, as lists of key indexes; a single set for a plain `GROUP BY`
  record Bound(List<Key> keys, List<List<Integer>> sets) {}

  /// @param binder binds one key
  GroupingSetBinder(Function<Expression, Key> binder) {
    this.binder = binder;
  }

  /// Returns whether a `GROUP BY` has more than plain keys.
  static boolean hasSets(Query.@Nullable Grouping grouping) {
    return grouping != null
        && Lists.any(grouping.items(), item -> !(item instanceof Query.GroupingKey));
  }

  Bound bind(Query.Grouping grouping) {
    List<List<Integer>> sets = List.of(List.of());
    for (Query.GroupingItem item : grouping.items()) {
      sets = crossed(sets, expanded(item), item);
    }
    List<List<Integer>> ordered =
        sets.stream().map(set -> set.stream().distinct().sorted().toList()).toList();
    if (grouping.distinct()) {
      ordered = List.copyOf(new LinkedHashSet<>(ordered));
    }
    return new Bound(List.copyOf(keys), ordered);
  }

  private static List<List<Integer>> crossed(
      List<List<Integer>> left, List<List<Integer>> right, Query.GroupingItem item) {
    requireFew((long) left.size() * right.size(), item);
    List<List<Integer>> all = new ArrayList<>();
    for (List<Integer> first : left) {
      for (List<Integer> second : right) {
        all.add(joined(first, second));
      }
    }
    return all;
  }

  private static List<Integer> joined(List<Integer> first, List<Integer> second) {
    List<Integer> both = new ArrayList<>(first);
    both.addAll(second);
    return both;
  }

  private static void requireFew(long sets, Query.GroupingItem item) {
    if (sets > SETS_MAX) {
      throw new SqlError(
          SqlState.STATEMENT_TOO_COMPLEX,
          "too many grouping sets present (maximum %d)".formatted(SETS_MAX),
          at(item));
    }
  }

  private static Position at(Query.GroupingItem item) {
    return switch (item) {
      case Query.GroupingKey(Expression expression) -> expression.at();
      case Query.EmptyGrouping(Position at) -> at;
      case Query.GroupingCube cube -> cube.at();
      case Query.GroupingSets sets -> sets.at();
    };
  }

  private List<List<Integer>> expanded(Query.GroupingItem item) {
    return switch (item) {
      case Query.EmptyGrouping _ -> List.of(List.of());
      case Query.GroupingKey(Expression expression) -> List.of(keysOf(expression));
      case Query.GroupingCube cube when cube.rollup() -> rollup(cube);
      case Query.GroupingCube cube -> cube(cube);
      case Query.GroupingSets sets -> {
        List<List<Integer>> all = new ArrayList<>();
        for (Query.GroupingItem set : sets.sets()) {
          all.addAll(expanded(set));
          requireFew(all.size(), item);
        }
        yield all;
      }
    };
  }

  private List<List<Integer>> rollup(Query.GroupingCube rollup) {
    List<List<Integer>> parts = rollup.keys().stream().map(this::keysOf).toList();
    List<List<Integer>> sets = new ArrayList<>();
    for (int length = parts.size(); length >= 0; length--) {
      sets.add(parts.subList(0, length).stream().flatMap(List::stream).toList());
    }
    return sets;
  }

  private List<List<Integer>> cube(Query.GroupingCube cube) {
    if (cube.keys().size() > CUBE_MAX) {
      throw new SqlError(
          SqlState.TOO_MANY_COLUMNS,
          "CUBE is limited to %d elements".formatted(CUBE_MAX),
          cube.at());
    }
    List<List<Integer>> parts = cube.keys().stream().map(this::keysOf).toList();
    List<List<Integer>> sets = new ArrayList<>();
    for (int members = (1 << parts.size()) - 1; members >= 0; members--) {
      int chosen = members;
      sets.add(
          IntStream.range(0, parts.size())
              .filter(part -> (chosen >> (parts.size() - 1 - part) & 1) == 1)
              .mapToObj(parts::get)
              .flatMap(List::stream)
              .toList());
    }
    return sets;
  }

  /// Returns the indexes of an item's keys. A parenthesized list has several.
  private List<Integer> keysOf(Expression written) {
    List<Expression> parts =
        written instanceof Expression.Row row && !row.explicit() ? row.fields() : List.of(written);
    List<Integer> numbers = new ArrayList<>();
    for (Expression part : parts) {
      Key key = binder.apply(part);
      int number = keys.indexOf(key);
      if (number < 0) {
        number = keys.size();
        keys.add(key);
      }
      numbers.add(number);
    }
    return numbers;
  }
}
