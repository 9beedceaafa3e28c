package io.halcyon.sql.random;

import static io.halcyon.sql.random.RandomSources.named;
import static io.halcyon.sql.random.RandomSources.names;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.random.RandomSources.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Makes statements over the tables of a seed; the same ones for the same seeds.
final class RandomQueries {
  private static final int DEPTH = 2;

  /// @param ordered whether the order of the rows is determined
  record RandomQuery(String sql, boolean ordered) {}

  private final RandomGenerator random;
  private final RandomExpressions expressions;
  private final RandomSources sources;
  private final RandomRows rows;

  RandomQueries(RandomTables tables, long seed, boolean edges) {
    this.random = Randomness.seeded(seed);
    this.expressions = new RandomExpressions(random, this::subquery, edges);
    this.rows = new RandomRows(tables, expressions);
    this.sources = new RandomSources(tables.tables(), expressions, this::select);
  }

  /// Returns the next statement.
  RandomQuery next() {
    if (expressions.oneIn(6)) {
      return new RandomQuery(rows.next(), false);
    }
    sources.restart();
    List<String> types = sources.types();
    return switch (random.nextInt(14)) {
      case 0, 1 -> new RandomQuery(union(types), false);
      case 2 -> new RandomQuery(expressions.oneIn(4) ? recursive(types) : with(types), false);
      case 3, 4, 5 -> new RandomQuery(select(types, Scope.EMPTY, DEPTH), false);
      case 6 -> new RandomQuery(limited(types), true);
      case 7, 8 ->
          new RandomQuery(
              expressions.oneIn(8) ? changing() : new RandomChanges(expressions, sources).next(),
              false);
      default -> plain(types);
    };
  }

  /// Returns a source of rows.
  Source source() {
    sources.restart();
    return sources.from(1);
  }

  String condition(Scope scope) {
    return expressions.of("bool", scope, DEPTH);
  }

  private RandomQuery plain(List<String> types) {
    Source from = sources.from(1);
    Scope scope = from.scope();
    String rest = "%s FROM %s%s".formatted(items(types, scope), from.sql(), where(scope, DEPTH));
    String key = scope.key();
    if (key == null || expressions.oneIn(2)) {
      return new RandomQuery("SELECT " + rest, false);
    }
    String first = expressions.of(sources.type(), scope, 1);
    boolean plain = isNumber(first);
    String order = " ORDER BY " + (plain ? key : first + direction() + ", " + key);
    String distinct = !plain && expressions.oneIn(6) ? "DISTINCT ON (" + first + ") " : "";
    String limit = expressions.oneIn(2) ? "" : " LIMIT " + random.nextInt(9);
    String offset = expressions.oneIn(4) ? " OFFSET " + random.nextInt(5) : "";
    return new RandomQuery("SELECT " + distinct + rest + order + limit + offset, true);
  }

  /// Returns a select list, which may have whole rows and more.
  private String items(List<String> types, Scope scope) {
    String list = list(types, scope, DEPTH);
    String alias = scope.leaves().getFirst().sql().replaceFirst("\\..*", "");
    return switch (random.nextInt(20)) {
      case 0 -> "*";
      case 1 -> alias + ".*, " + list;
      case 2 -> scope.key() == null ? list : alias + "::text, " + list;
      default -> list;
    };
  }

  private String direction() {
    return expressions.any(List.of("", " DESC", " NULLS FIRST", " DESC NULLS LAST"));
  }

  /// Whether an expression to order or group by would be the number of a column.
  private static boolean isNumber(String expression) {
    return expression.matches("\\(?-?[0-9.]+\\)?|true|false");
  }

  private String list(List<String> types, Scope scope, int depth) {
    return String.join(
        ", ", types.stream().map(type -> expressions.of(type, scope, depth)).toList());
  }

  private String where(Scope scope, int depth) {
    return expressions.oneIn(3) ? "" : " WHERE " + expressions.of("bool", scope, depth);
  }

  private String with(List<String> types) {
    String query = select(types, Scope.EMPTY, DEPTH);
    Scope scope = named("w", types);
    String again = expressions.oneIn(2) && !sources.large() ? " LEFT JOIN w w2 ON true" : "";
    return "WITH w(%s) AS (%s) SELECT %s FROM w%s%s"
        .formatted(names(types), query, list(sources.types(), scope, 1), again, where(scope, 1));
  }

  private String recursive(List<String> types) {
    Scope scope = named("r", types);
    Scope rows = scope.joined(new Scope(List.of(new Scope.Leaf("int4", "r.n")), null));
    return "WITH RECURSIVE r(%s, n) AS (SELECT %s, 1 FROM %s UNION %s SELECT %s, n + 1 FROM r WHERE n < 3%s) SELECT %s, n FROM r%s"
        .formatted(
            names(types),
            list(types, Scope.EMPTY, 1),
            "t1",
            expressions.oneIn(2) ? "" : "ALL",
            list(types, rows, 1),
            expressions.oneIn(2) ? "" : " AND " + expressions.of("bool", rows, 1),
            list(sources.types(), rows, 1),
            where(rows, 1));
  }

  /// Returns a change whose rows are read, and what it has not changed yet.
  private String changing() {
    String change = new RandomChanges(expressions, sources).returning();
    RandomTables.Table table = sources.table();
    Scope scope = table.scope("b");
    return "WITH c AS (%s) SELECT c.*, %s FROM c LEFT JOIN %s b ON b.id = c.id"
        .formatted(change, expressions.of(sources.type(), scope, 1), table.name());
  }

  private String union(List<String> types) {
    String operator =
        expressions.any(
            List.of("UNION", "UNION ALL", "INTERSECT", "EXCEPT", "EXCEPT ALL", "INTERSECT ALL"));
    String right =
        expressions.oneIn(8)
            ? "SELECT " + String.join(", ", types.stream().map(_ -> "NULL").toList())
            : select(types, Scope.EMPTY, 1);
    return select(types, Scope.EMPTY, 1) + " " + operator + " " + right;
  }

  private String limited(List<String> types) {
    List<String> keys = new ArrayList<>();
    for (int i = 1; i <= types.size(); i++) {
      keys.add(i + direction());
    }
    String query = expressions.oneIn(2) ? union(types) : select(types, Scope.EMPTY, DEPTH);
    return "SELECT * FROM (%s) q ORDER BY %s LIMIT %d"
        .formatted(query, String.join(", ", keys), random.nextInt(9));
  }

  private String subquery(String type, Scope outer, int depth, boolean single) {
    Source from = sources.item(depth);
    Scope scope = outer.around(from.scope());
    String value;
    if (scope.key() != null && expressions.oneIn(4)) {
      return "SELECT %s FROM %s%s%s"
          .formatted(
              expressions.of(type, scope, depth),
              from.sql(),
              where(outer, from, depth),
              first(from.scope(), single ? 1 : random.nextInt(4)));
    }
    if (single) {
      // Of outer rows alone it would be an aggregate of the query around, and have many rows.
      Scope.Leaf call =
          expressions.call("aggregate", expressions.oneIn(5) ? scope : from.scope(), 0);
      value = expressions.of(type, new Scope(List.of(call, call), null), 1);
    } else {
      value = expressions.of(type, scope, depth);
    }
    return "SELECT %s FROM %s%s".formatted(value, from.sql(), where(outer, from, depth));
  }

  /// Returns what leaves the first rows in an order.
  private String first(Scope scope, int count) {
    String expression = expressions.of(sources.type(), scope, 0);
    String before = isNumber(expression) ? "" : expression + direction() + ", ";
    return " ORDER BY " + before + scope.key() + " LIMIT " + count;
  }

  /// Returns conditions of a query with rows around it; as most do, many ask for what equals
  /// something there.
  private String where(Scope outer, Source from, int depth) {
    String where = where(outer.around(from.scope()), depth);
    return outer.leaves().isEmpty() || expressions.oneIn(2)
        ? where
        : where + (where.isEmpty() ? " WHERE " : " AND ") + sources.equality(from.scope(), outer);
  }

  /// Returns a query with columns of the types.
  private String select(List<String> types, Scope outer, int depth) {
    Source from = sources.from(depth - 1);
    Scope scope = outer.around(from.scope());
    String source = from.sql() + where(outer, from, depth);
    if (!outer.leaves().isEmpty() && scope.key() != null && expressions.oneIn(3)) {
      String first = first(from.scope(), random.nextInt(4));
      return "SELECT %s FROM %s%s".formatted(list(types, scope, depth), source, first);
    }
    return switch (random.nextInt(4)) {
      case 0 -> "SELECT DISTINCT %s FROM %s".formatted(list(types, scope, depth), source);
      case 1, 2 -> grouped(types, scope, source);
      default -> {
        List<Scope.Leaf> leaves = new ArrayList<>(scope.leaves().subList(0, 1));
        leaves.add(expressions.call("window", scope, 0));
        leaves.add(expressions.call("window", scope, 0));
        yield "SELECT %s FROM %s".formatted(list(types, new Scope(leaves, null), depth), source);
      }
    };
  }

  private String grouped(List<String> types, Scope scope, String source) {
    List<Scope.Leaf> leaves = new ArrayList<>();
    List<String> keys = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      String type = sources.type();
      String key = expressions.of(type, scope, expressions.oneIn(3) ? 1 : 0);
      if (!isNumber(key)) {
        keys.add(key);
        leaves.add(new Scope.Leaf(type, key));
      }
    }
    for (int i = 0; i < 3; i++) {
      leaves.add(expressions.call("aggregate", scope, 1));
    }
    Scope groups = new Scope(leaves, null);
    return "SELECT %s FROM %s%s%s"
        .formatted(
            list(types, groups, 1),
            source,
            keys.isEmpty() ? "" : " GROUP BY " + sets(keys),
            expressions.oneIn(4) ? " HAVING " + expressions.of("bool", groups, 1) : "");
  }

  /// Returns the keys, or sets of them. Not of constants and subqueries, which PostgreSQL 15
  /// forgets to make NULL.
  private String sets(List<String> keys) {
    String all = String.join(", ", keys);
    if (!expressions.oneIn(6)
        || !keys.stream().allMatch(key -> key.matches("(?!.*SELECT).*\\ba\\d+\\..*"))) {
      return all;
    }
    return expressions
        .any(List.of("ROLLUP (%s)", "CUBE (%s)", "GROUPING SETS ((%s), ())"))
        .formatted(all);
  }
}
