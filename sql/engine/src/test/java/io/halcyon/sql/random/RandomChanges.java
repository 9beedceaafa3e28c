package io.halcyon.sql.random;

import io.halcyon.sql.random.RandomTables.Table;
import java.util.ArrayList;
import java.util.List;

/// Makes statements that change a table and return what they have changed.
final class RandomChanges {
  private final RandomExpressions expressions;
  private final RandomSources sources;

  RandomChanges(RandomExpressions expressions, RandomSources sources) {
    this.expressions = expressions;
    this.sources = sources;
  }

  /// Returns a change; of `MERGE` the table is the second word but one.
  String next() {
    return expressions.oneIn(6) ? merge() : returning();
  }

  /// Returns a change that returns rows.
  String returning() {
    Table table = sources.table();
    String alias = sources.alias();
    Scope scope = table.scope(alias);
    return switch (expressions.any(List.of(0, 1, 2, 3, 4))) {
      case 0 -> insert(table, alias, scope);
      case 4 -> copied(table, alias, scope);
      case 1 -> delete(table, alias, scope);
      default -> update(table, alias, scope);
    };
  }

  private String returning(Scope scope) {
    return " RETURNING *, " + expressions.of(sources.type(), scope, 1);
  }

  private String merge() {
    Table table = sources.table();
    Table other = sources.table();
    Scope own = table.scope("a");
    Scope source = other.scope("b");
    Scope both = own.joined(source);
    String matched = expressions.oneIn(3) ? "DELETE" : "UPDATE SET " + assignments(table, both);
    String column = name(table.columns().getLast());
    return "MERGE INTO %s a USING %s b ON a.id = b.id AND %s WHEN MATCHED AND %s THEN %s WHEN MATCHED THEN DO NOTHING WHEN NOT MATCHED AND %s THEN INSERT (id, %s) VALUES (b.id + 1000, %s)"
        .formatted(
            table.name(),
            other.name(),
            expressions.of("bool", both, 0),
            expressions.of("bool", both, 1),
            matched,
            expressions.of("bool", source, 1),
            column,
            value(table.columns().getLast().type(), source));
  }

  private String copied(Table table, String alias, Scope scope) {
    Table other = sources.table();
    String from = sources.alias();
    Scope source = other.scope(from);
    Scope.Leaf column = table.columns().getLast();
    return "INSERT INTO %s AS %s (id, %s) SELECT %s.id + 1000, %s FROM %s %s WHERE %s%s"
        .formatted(
            table.name(),
            alias,
            name(column),
            from,
            expressions.of(column.type(), source, 2),
            other.name(),
            from,
            expressions.of("bool", source, 1),
            returning(scope));
  }

  private String delete(Table table, String alias, Scope scope) {
    return "DELETE FROM %s %s WHERE %s%s"
        .formatted(table.name(), alias, expressions.of("bool", scope, 2), returning(scope));
  }

  private String update(Table table, String alias, Scope scope) {
    // At most one row of the other table for each, or it would not be said which one counts.
    Table other = sources.table();
    String otherAlias = sources.alias();
    boolean joined = expressions.oneIn(3);
    Scope both = joined ? scope.joined(other.scope(otherAlias)) : scope;
    String from = joined ? " FROM " + other.name() + " " + otherAlias : "";
    String link = joined ? alias + ".id = " + otherAlias + ".id AND " : "";
    return "UPDATE %s %s SET %s%s WHERE %s%s%s"
        .formatted(
            table.name(),
            alias,
            assignments(table, both),
            from,
            link,
            expressions.of("bool", both, 1),
            returning(scope));
  }

  private String assignments(Table table, Scope scope) {
    List<String> all = new ArrayList<>();
    for (Scope.Leaf column : table.columns().subList(1, table.columns().size())) {
      if (all.isEmpty() || expressions.oneIn(4)) {
        all.add(name(column) + " = " + value(column.type(), scope));
      }
    }
    return String.join(", ", all);
  }

  /// Mostly of the column's type, but what can be converted on the way is assigned too.
  private String value(String type, Scope scope) {
    return expressions.oneIn(12)
        ? expressions.any(List.of("DEFAULT", "NULL", "'1'"))
        : expressions.of(expressions.oneIn(6) ? sources.type() : type, scope, 1);
  }

  private static String name(Scope.Leaf column) {
    return column.sql().substring("%s.".length());
  }

  private String insert(Table table, String alias, Scope scope) {
    List<String> names = new ArrayList<>();
    List<String> values = new ArrayList<>();
    for (Scope.Leaf column : table.columns().subList(1, table.columns().size())) {
      if (expressions.oneIn(2)) {
        names.add(name(column));
        values.add(value(column.type(), Scope.EMPTY));
      }
    }
    int id = expressions.any(List.of(0, 1, 100));
    String conflict =
        expressions.any(
            List.of(
                "",
                " ON CONFLICT DO NOTHING",
                " ON CONFLICT (id) DO UPDATE SET " + assignments(table, scope)));
    return "INSERT INTO %s AS %s (%s) VALUES (%s)%s%s"
        .formatted(
            table.name(),
            alias,
            String.join(", ", with("id", names)),
            String.join(", ", with(Integer.toString(id), values)),
            conflict,
            returning(scope));
  }

  private static List<String> with(String first, List<String> others) {
    List<String> all = new ArrayList<>(List.of(first));
    all.addAll(others);
    return all;
  }
}
