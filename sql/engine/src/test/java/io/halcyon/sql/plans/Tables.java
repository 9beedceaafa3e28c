package io.halcyon.sql.plans;

import java.util.ArrayList;
import java.util.List;

/// Three tables with the same columns, large enough for every way of reading them, and changes of
/// them. `id` is unique and `k` says the same; `g` has 11 values, `a` 100, `b` 30, `c` 50; `r` is
/// an id. `a`, `b` and `r` have NULLs.
final class Tables {
  static final String COLUMNS = "id, g, a, b, r, k, c";

  /// The ids at first are below this.
  static final int IDS = 6_000;

  private static final List<String> ALL = List.of("big", "half", "few");
  private static final List<Integer> STEPS = List.of(1, 3, 149);

  private final SeededChoices dice;
  private final Conditions conditions;

  Tables(SeededChoices dice, Conditions conditions) {
    this.dice = dice;
    this.conditions = conditions;
  }

  /// Returns the statements that make them, with other keys, indexes and statistics for each seed.
  List<String> make() {
    List<String> statements = new ArrayList<>();
    for (String table : ALL) {
      String key =
          dice.any(
              "PRIMARY KEY (id)",
              "PRIMARY KEY (id)",
              "PRIMARY KEY (g, id)",
              "PRIMARY KEY (k)",
              "UNIQUE (id)",
              "CHECK (id >= 0)");
      statements.add("DROP TABLE IF EXISTS " + table);
      statements.add(
          "CREATE TABLE %s (id int NOT NULL, g int NOT NULL, a int, b bigint, r int, k text NOT NULL, c text, %s)"
              .formatted(table, key));
      statements.add(
          "INSERT INTO %s %s".formatted(table, rows(0, IDS - 1, STEPS.get(ALL.indexOf(table)))));
      for (int i = dice.below(5); i > 0; i--) {
        statements.add("CREATE INDEX ON %s %s".formatted(table, index()));
      }
      if (!dice.oneIn(3)) {
        statements.add("ANALYZE " + table);
      }
    }
    return statements;
  }

  private String index() {
    return dice.any(
        "(id)",
        "(id DESC)",
        "(a)",
        "(r)",
        "(k)",
        "(c)",
        "(g, a)",
        "(a DESC, b) INCLUDE (c)",
        "(b NULLS FIRST, id DESC)",
        "(r DESC NULLS LAST, id)",
        "(a, id)",
        "(g, id)",
        "(c, k DESC)",
        "(id) WHERE a < 50",
        "(a) WHERE r IS NOT NULL",
        "((a + b))");
  }

  private String rows(int first, int last, int step) {
    return ("SELECT i, i % 11, CASE WHEN i % 13 > 0 THEN i * ? % 100 END, CASE WHEN i % 17 > 0 THEN i / 7 % 30 END,"
                + " CASE WHEN i % 5 > 0 THEN i * ? % 7000 END, 'k' || i, 'c' || i * ? % 50")
            .replace("?", dice.any("1", "3", "7", "22", "49"))
        + " FROM generate_series(%d, %d, %d) i".formatted(first, last, step);
  }

  /// Returns a change that leaves ids unique, and never fails.
  String change() {
    String table = ALL.get(dice.below(2));
    int from = dice.below(IDS);
    return switch (dice.below(5)) {
      case 0 ->
          "INSERT INTO %s SELECT * FROM (%s) n (%s) WHERE NOT EXISTS (SELECT FROM %1$s WHERE id = n.id)"
              .formatted(table, rows(from, from + dice.any(3, 80, 1_500), dice.any(1, 2)), COLUMNS);
      case 1 ->
          "DELETE FROM %s t WHERE id %% %d = 0 AND %s"
              .formatted(table, dice.any(2, 9), conditions.of("t", 1));
      case 2 ->
          "DELETE FROM %s WHERE id BETWEEN %d AND %d"
              .formatted(table, from, from + dice.any(0, 40, 700));
      default ->
          "UPDATE %s t SET %s WHERE %s"
              .formatted(
                  table,
                  dice.any(
                      "a = (a + 1) % 100",
                      "a = NULL", "b = id % 30, c = 'c7'", "r = id", "g = (g + 1) % 11"),
                  conditions.of("t", 1));
    };
  }
}
