package io.halcyon.sql.random;

import io.halcyon.sql.random.RandomTables.Table;
import java.util.ArrayList;
import java.util.List;

/// Makes what follows `FROM`: tables, queries, functions and their joins.
final class RandomSources {
  private final List<Table> tables;
  private final RandomExpressions expressions;
  private final Derived derived;
  private int aliases;
  private boolean large;

  /// Makes the queries in `FROM`.
  interface Derived {
    String of(List<String> types, Scope outer, int depth);
  }

  /// A source of rows.
  ///
  /// @param sql what follows `FROM`
  record Source(String sql, Scope scope) {}

  RandomSources(List<Table> tables, RandomExpressions expressions, Derived derived) {
    this.tables = tables;
    this.expressions = expressions;
    this.derived = derived;
  }

  /// Begins a statement of its own.
  void restart() {
    aliases = 0;
    large = false;
  }

  /// Returns whether the statement reads a large table, so that its rows are better not multiplied.
  boolean large() {
    return large;
  }

  String alias() {
    return "a" + aliases++;
  }

  /// Returns a table; a large one at most once in a statement.
  Table table() {
    Table table = expressions.any(tables);
    if (table.large() && large) {
      return tables.getLast();
    }
    large |= table.large();
    return table;
  }

  String type() {
    return expressions.any(Templates.TYPES);
  }

  List<String> types() {
    List<String> types = new ArrayList<>(List.of(type()));
    while (types.size() < 3 && expressions.oneIn(2)) {
      types.add(type());
    }
    return types;
  }

  static String names(List<String> types) {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      names.add("x" + i);
    }
    return String.join(", ", names);
  }

  static Scope named(String alias, List<String> types) {
    List<Scope.Leaf> leaves = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      leaves.add(new Scope.Leaf(types.get(i), alias + ".x" + i));
    }
    return new Scope(leaves, null);
  }

  /// Returns one to three joined items.
  ///
  /// @param depth how many queries may stand within each other
  Source from(int depth) {
    Source source = item(depth);
    for (int more = 0; more < (large ? 1 : 2) && expressions.oneIn(3); more++) {
      source = depth > 0 && expressions.oneIn(6) ? lateral(source, depth) : joined(source, depth);
    }
    return source;
  }

  private Source lateral(Source left, int depth) {
    List<String> types = types();
    String alias = alias();
    String query = derived.of(types, left.scope(), depth - 1);
    String right = " LATERAL (%s) %s(%s)".formatted(query, alias, names(types));
    return new Source(
        expressions.oneIn(2)
            ? left.sql() + " CROSS JOIN" + right
            : left.sql() + " LEFT JOIN" + right + " ON true",
        left.scope().joined(named(alias, types)));
  }

  private Source joined(Source left, int depth) {
    Source right = item(depth);
    if (!large && expressions.oneIn(8)) {
      Source inner = joined(right, 0);
      right = new Source("(" + inner.sql() + ")", inner.scope());
    }
    Scope scope = left.scope().joined(right.scope());
    String join =
        expressions.any(
            List.of(
                "JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN", "CROSS JOIN", "NATURAL LEFT JOIN"));
    String condition =
        switch (join) {
          case "CROSS JOIN", "NATURAL LEFT JOIN" -> "";
          case "FULL JOIN" -> " ON " + equality(left.scope(), right.scope());
          default -> condition(left.scope(), right.scope(), scope);
        };
    return new Source(left.sql() + " " + join + " " + right.sql() + condition, scope);
  }

  private String condition(Scope left, Scope right, Scope both) {
    if (left.key() != null && right.key() != null && expressions.oneIn(6)) {
      return " USING (id)";
    }
    if (expressions.oneIn(3)) {
      return " ON " + expressions.of("bool", both, 1);
    }
    String more = expressions.oneIn(2) ? " AND " + expressions.of("bool", both, 1) : "";
    return " ON " + equality(left, right) + more;
  }

  /// Returns a condition that a column of one equals one of the other, if they have a type in
  /// common.
  String equality(Scope left, Scope right) {
    List<String> pairs = new ArrayList<>();
    for (Scope.Leaf a : left.leaves()) {
      for (Scope.Leaf b : right.leaves()) {
        if (a.type().equals(b.type())) {
          pairs.add(a.sql() + " = " + b.sql());
        }
      }
    }
    return pairs.isEmpty() ? "true" : expressions.any(pairs);
  }

  /// Returns one item.
  Source item(int depth) {
    String alias = alias();
    if (depth > 0 && expressions.oneIn(6)) {
      List<String> types = types();
      return new Source(
          "(%s) %s(%s)".formatted(derived.of(types, Scope.EMPTY, depth - 1), alias, names(types)),
          named(alias, types));
    }
    if (expressions.oneIn(15)) {
      return values(alias);
    }
    if (expressions.oneIn(20)) {
      return new Source(
          "generate_series(1, 3) %s(x0)".formatted(alias), named(alias, List.of("int4")));
    }
    Table table = table();
    return new Source(table.name() + " " + alias, table.scope(alias));
  }

  private Source values(String alias) {
    List<String> types = types();
    List<String> rows = new ArrayList<>();
    for (int row = 0; row < 3; row++) {
      List<String> cells =
          types.stream().map(type -> expressions.of(type, Scope.EMPTY, row(rows))).toList();
      rows.add("(" + String.join(", ", cells) + ")");
    }
    return new Source(
        "(VALUES %s) %s(%s)".formatted(String.join(", ", rows), alias, names(types)),
        named(alias, types));
  }

  /// The first row decides the types; others may be more than constants.
  private static int row(List<String> rows) {
    return rows.isEmpty() ? 0 : 1;
  }
}
