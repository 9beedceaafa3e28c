package io.halcyon.sql.plans;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates queries over {@link Tables} with deterministic results. Each subquery in a `FROM`
/// clause has the tables' columns and few rows per id, so subqueries and tables are
/// interchangeable.
final class Queries {
  private final SeededChoices dice;
  private final Conditions conditions;
  private int aliases;

  Queries(SeededChoices dice, Conditions conditions) {
    this.dice = dice;
    this.conditions = conditions;
  }

  /// @param ordered whether the row order is also deterministic
  record Query(String sql, boolean ordered) {}

  Query next() {
    aliases = 0;
    String row = alias();
    String from = source(dice.any(0, 0, 1, 1, 2)) + " " + row;
    String rest = from + where(row, 2);
    String key = row + "." + conditions.number();
    return switch (dice.below(9)) {
      case 0 ->
          new Query("SELECT %s, %s FROM %s".formatted(aggregate(row), aggregate(row), rest), false);
      case 1 -> new Query("SELECT %s FROM %s".formatted(aggregate(row), rest), false);
      case 2 -> {
        String what =
            dice.oneIn(4)
                ? "DISTINCT %s FROM %s".formatted(key, rest)
                : "%s, %s FROM %s GROUP BY 1".formatted(key, aggregate(row), rest);
        yield new Query("SELECT %s ORDER BY 1%s%s".formatted(what, direction(), limit()), true);
      }
      // Rows that tie in the sort order have equal output.
      case 3 ->
          new Query(
              "SELECT %s FROM %s ORDER BY 1%s%s".formatted(key, rest, direction(), limit()), true);
      case 4 -> {
        String second = row + "." + conditions.number();
        yield new Query(
            "SELECT %s, %s FROM %s ORDER BY 1%s, 2%s%s"
                .formatted(key, second, rest, direction(), direction(), limit()),
            true);
      }
      case 5, 6 ->
          new Query(
              "SELECT %s.* FROM %s ORDER BY %s%s".formatted(row, rest, order(row), limit()), true);
      case 7 -> new Query(shared(), false);
      default -> new Query("SELECT %s, %s.k FROM %s".formatted(key, row, rest), false);
    };
  }

  private String alias() {
    return "t" + aliases++;
  }

  private String where(String row, int depth) {
    return switch (dice.below(6)) {
      case 0 -> "";
      case 1 ->
          " WHERE "
              + (dice.oneIn(2) ? "" : conditions.of(row, 1) + " AND ")
              + partnered(row, depth - 1);
      default -> " WHERE " + conditions.of(row, depth);
    };
  }

  /// Returns a predicate that tests whether a row has matching rows.
  private String partnered(String row, int depth) {
    String other = alias();
    String from = source(dice.oneIn(3) ? depth : 0) + " " + other;
    String more =
        dice.oneIn(4) ? "true" : dice.oneIn(3) ? conditions.narrow(other) : conditions.of(other, 1);
    String not = dice.any("", "NOT ");
    return switch (dice.below(5)) {
      case 0, 1 ->
          "%sEXISTS (SELECT FROM %s WHERE %s AND %s)"
              .formatted(not, from, conditions.key(row, other), more);
      case 2 ->
          "(%s.%s, %1$s.g) IN (SELECT %s.%s, %3$s.g FROM %s WHERE %s)"
              .formatted(row, conditions.number(), other, conditions.number(), from, more);
      case 3 ->
          "%s.%s %s (SELECT %s.%s FROM %s WHERE %s)"
              .formatted(
                  row,
                  conditions.number(),
                  dice.any("< ALL", ">= ANY"),
                  other,
                  conditions.number(),
                  from,
                  conditions.narrow(other));
      default ->
          "%s.%s %sIN (SELECT %s.%s FROM %s WHERE %s)"
              .formatted(row, conditions.number(), not, other, conditions.number(), from, more);
    };
  }

  private String direction() {
    return dice.any("", "", "", " DESC", " DESC", " NULLS FIRST", " DESC NULLS LAST");
  }

  /// Returns a sort order in which only identical rows tie.
  private String order(String row) {
    String first =
        dice.oneIn(2)
            ? ""
            : "%s.%s%s, ".formatted(row, dice.any("g", "a", "b", "r", "k", "c"), direction());
    return first + row + ".id" + direction() + ", " + columns(row).replace(row + ".id, ", "");
  }

  private static String columns(String row) {
    return row + "." + Tables.COLUMNS.replace(", ", ", " + row + ".");
  }

  private String limit() {
    return " LIMIT "
        + dice.any(0, 1, 1, 3, 20, 20, 300, 1_500)
        + (dice.oneIn(4) ? " OFFSET " + dice.any(1, 30, 1_100) : "");
  }

  private String aggregate(String row) {
    String call =
        dice.any(
                "count(*)",
                "count(?)",
                "count(DISTINCT ?)",
                "sum(?)",
                "min(?)",
                "max(?)",
                "min(?)",
                "max(?)")
            .replace("?", row + "." + conditions.number());
    return dice.oneIn(6) ? "%s FILTER (WHERE %s)".formatted(call, conditions.of(row, 0)) : call;
  }

  /// Returns a query that reads a common table expression twice.
  private String shared() {
    String row = alias();
    return "WITH w AS %s(SELECT * FROM %s %s%s) SELECT x.id, y.a FROM w x %s w y ON %s WHERE %s"
        .formatted(
            dice.any("", "MATERIALIZED ", "NOT MATERIALIZED "),
            source(1),
            row,
            where(row, 1),
            dice.any("JOIN", "LEFT JOIN"),
            conditions.key("x", "y"),
            conditions.of("x", 1));
  }

  /// Returns a table, or a query in parentheses.
  private String source(int depth) {
    if (depth <= 0) {
      return dice.any("big", "big", "half", "half", "few");
    }
    String row = alias();
    String from = source(depth - 1 - dice.below(2)) + " " + row;
    String query =
        switch (dice.below(14)) {
          case 0 ->
              "SELECT * FROM %s%s ORDER BY %s%s"
                  .formatted(from, where(row, 1), order(row), limit());
          case 1 -> firstOfEach(row, from + where(row, 1));
          case 2 -> grouped(row, from + where(row, 1));
          case 3 -> computed(row, window(row), from + where(row, 1));
          case 4 ->
              computed(
                  row,
                  dice.any("7", "coalesce(a, 5)", "CASE WHEN a IS NULL THEN g END", "-a", "b"),
                  from + where(row, 1));
          case 5 -> combined(row, from);
          case 6 -> computed(row, correlated(row), from + " WHERE " + conditions.narrow(row));
          case 7 -> lateral(row, from);
          case 8, 9 -> looselyJoined(row, from, depth);
          default -> joined(row, from, depth);
        };
    return "(" + query + ")";
  }

  /// Returns a query that replaces one column with an expression.
  private String computed(String row, String value, String rest) {
    String column = dice.any("a", "b");
    String list =
        columns(row).replace(row + "." + column + ",", "(%s)::int AS %s,".formatted(value, column));
    return "SELECT %s FROM %s".formatted(list, rest);
  }

  private String firstOfEach(String row, String rest) {
    String key = row + "." + dice.any("g", "a", "r", "c");
    return "SELECT DISTINCT ON (%s) * FROM %s ORDER BY %1$s%s, %s"
        .formatted(key, rest, direction(), order(row));
  }

  private String grouped(String row, String rest) {
    List<String> keys = List.of(dice.any("g", "a", "r", "id", "g a", "b c", "g id").split(" "));
    List<String> list = new ArrayList<>();
    for (String column : Tables.COLUMNS.split(", ", -1)) {
      String value = column.equals("b") ? "count(%s)" : dice.any("min(%s)", "max(%s)");
      list.add(
          keys.contains(column) ? column : value.formatted(row + "." + column) + " AS " + column);
    }
    return "SELECT %s FROM %s GROUP BY %s%s"
        .formatted(
            String.join(", ", list),
            rest,
            dice.any("%s", "%s", "%s", "ROLLUP (%s)").formatted(String.join(", ", keys)),
            dice.oneIn(4) ? " HAVING %s > %d".formatted(aggregate(row), dice.below(9)) : "");
  }

  /// Returns a window function call. Only identical rows can swap places, which does not change the
  /// result.
  private String window(String row) {
    String partition = dice.any("", "PARTITION BY g ", "PARTITION BY a ", "PARTITION BY g, b ");
    String all = "ORDER BY " + order(row);
    String peers = "ORDER BY %s.%s%s".formatted(row, conditions.number(), direction());
    return switch (dice.below(6)) {
      case 0, 1 -> "row_number() OVER (%s%s)".formatted(partition, all);
      case 2 ->
          "%s OVER (%s%s)"
              .formatted(dice.any("rank()", "dense_rank()", "count(a)"), partition, peers);
      case 3 ->
          "%s OVER (%s%s)".formatted(dice.any("lag(a)", "lead(a, 2)", "ntile(7)"), partition, all);
      case 4 -> "%s OVER (%s)".formatted(dice.any("count(*)", "max(a)"), partition);
      default ->
          "%s OVER (%s%s ROWS BETWEEN %d PRECEDING AND %d FOLLOWING)"
              .formatted(
                  dice.any("sum(a)", "min(a)", "count(b)"),
                  partition,
                  all,
                  dice.any(1, 60),
                  dice.any(0, 40));
    };
  }

  private String combined(String row, String from) {
    String other = alias();
    return "SELECT * FROM %s%s %s SELECT * FROM %s %s%s"
        .formatted(
            from,
            where(row, 1),
            dice.any("UNION ALL", "UNION ALL", "UNION", "EXCEPT", "INTERSECT ALL"),
            source(0),
            other,
            where(other, 1));
  }

  /// Returns the text after `FROM` of a correlated subquery.
  private String around(String row, String other) {
    String link = dice.oneIn(2) ? conditions.key(row, other) : conditions.loose(row, other);
    return "%s %s WHERE %s%s"
        .formatted(source(0), other, link, dice.oneIn(2) ? "" : " AND " + conditions.of(other, 0));
  }

  private String correlated(String row) {
    String other = alias();
    String rest = around(row, other);
    return switch (dice.below(4)) {
      case 0 -> "SELECT %s.a FROM %s ORDER BY %s LIMIT 1".formatted(other, rest, order(other));
      case 1 -> "%s.a IN (SELECT %s.a FROM %s)".formatted(row, other, rest);
      case 2 -> "EXISTS (SELECT FROM %s)".formatted(rest);
      default -> "SELECT %s FROM %s".formatted(aggregate(other), rest);
    };
  }

  private String lateral(String row, String from) {
    String other = alias();
    return "SELECT %s FROM %s %s LATERAL (SELECT * FROM %s ORDER BY %s LIMIT %d%s) %s ON true WHERE %s"
        .formatted(
            mixed(row, other),
            from,
            dice.any("JOIN", "LEFT JOIN"),
            around(row, other),
            order(other),
            dice.any(1, 3),
            dice.any("", "", " OFFSET 1"),
            other,
            conditions.narrow(row));
  }

  private String joined(String row, String from, int depth) {
    String other = alias();
    String right = source(depth - 1 - dice.below(2)) + " " + other;
    String more = dice.oneIn(2) ? "" : " AND " + conditions.of(dice.any(row, other), 1);
    return "SELECT %s FROM %s %s %s ON %s%s%s"
        .formatted(
            mixed(row, other),
            from,
            dice.any("JOIN", "JOIN", "LEFT JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN"),
            right,
            conditions.key(row, other),
            more,
            where(dice.any(row, other), 1));
  }

  /// Keeps only the first matching row, so that rows do not multiply with each join.
  private String looselyJoined(String row, String from, int depth) {
    String other = alias();
    String pairs =
        "SELECT %s FROM %s %s %s %s ON %s WHERE %s"
            .formatted(
                mixed(row, other),
                from,
                dice.any("JOIN", "LEFT JOIN"),
                source(depth - 2),
                other,
                conditions.loose(row, other),
                conditions.narrow(row));
    String all = alias();
    return depth > 1 || dice.oneIn(2)
        ? "SELECT DISTINCT ON (id) * FROM (%s) %s ORDER BY id, %s".formatted(pairs, all, order(all))
        : pairs + " AND %s.id %% 7 = 0".formatted(dice.any(row, other));
  }

  /// Returns a column list that takes each column from one of two rows, and sometimes all from one.
  private String mixed(String left, String right) {
    boolean one = dice.oneIn(5);
    return Stream.of(Tables.COLUMNS.split(", ", -1))
        .map(column -> (one ? left : dice.any(left, right)) + "." + column)
        .collect(Collectors.joining(", "));
  }
}
