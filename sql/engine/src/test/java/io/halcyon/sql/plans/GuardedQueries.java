package io.halcyon.sql.plans;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.plans.Queries.Query;
import java.util.ArrayList;
import java.util.List;

/// Random queries with expressions that fail for some rows, which a predicate, a join, a
/// conditional expression or a set operation removes first. PostgreSQL answers all of them by any
/// plan.
final class GuardedQueries {
  private final SeededChoices dice;

  private GuardedQueries(SeededChoices dice) {
    this.dice = dice;
  }

  /// Returns the statements of one seed: tables, then queries.
  static List<Query> workload(long seed, int queries) {
    GuardedQueries generator = new GuardedQueries(new SeededChoices(seed));
    List<String> all = new ArrayList<>(generator.tables());
    for (int i = 0; i < queries; i++) {
      all.add(generator.query());
    }
    return Lists.map(all, sql -> new Query(sql, false));
  }

  /// Only rows of kinds 1 and 2 have a number in `txt` and a divisor other than 0.
  private List<String> tables() {
    return List.of(
        "DROP TABLE IF EXISTS cell, kinds CASCADE",
        "CREATE TABLE cell (id int PRIMARY KEY, kind int, txt text, divisor int)",
        ("INSERT INTO cell SELECT i, nullif(i %% 4, 3), CASE WHEN i %% 4 IN (1, 2) THEN (i %% 40)::text"
                + " ELSE 'x' || i %% 9 END, CASE WHEN i %% 4 IN (1, 2) THEN 1 + i %% 7 ELSE 0 END"
                + " FROM generate_series(1, %d) i")
            .formatted(dice.any(30, 900, 2_500)),
        "CREATE INDEX ON cell (%s)".formatted(dice.any("kind", "txt", "divisor, kind")),
        "CREATE TABLE kinds (kind int PRIMARY KEY, bound int)",
        "INSERT INTO kinds VALUES (1, 9), (2, 22)",
        "CREATE VIEW parsed AS SELECT id, kind, txt::int AS n, 60 / divisor AS share FROM cell",
        "CREATE VIEW renamed AS SELECT id, kind, n + 1 AS n, share FROM parsed",
        dice.any("ANALYZE cell", "ANALYZE kinds"));
  }

  private String query() {
    String value = dice.any("v.n", "v.share", "v.n + v.share", "coalesce(v.n, 0)");
    String test = "%s %s %d".formatted(value, dice.any("<", "=", ">"), dice.below(30));
    String guard = dice.any("v.kind = 1", "v.kind > 0", "v.kind IN (1, 2)");
    String template =
        dice.any(
            "SELECT id FROM $view WHERE $guard AND $test",
            "SELECT id FROM $view WHERE $test AND $cheap",
            "SELECT count(*), sum($value) FROM $view WHERE $test AND $cheap",
            "SELECT id, $value FROM $view WHERE $test AND $cheap ORDER BY 2, 1 LIMIT 5",
            "SELECT id, $value FROM $view JOIN kinds k USING (kind)",
            "SELECT k.kind, sum($value) FROM kinds k LEFT JOIN $view USING (kind) GROUP BY 1",
            "SELECT id FROM $view JOIN kinds k ON k.kind = v.kind AND $value + k.bound < 40",
            "SELECT id, $value FROM $view WHERE EXISTS (SELECT FROM kinds k WHERE k.kind = v.kind)",
            "SELECT id, $value FROM $view WHERE kind IN (SELECT kind FROM kinds)",
            "SELECT id FROM $view WHERE (SELECT bound FROM kinds k WHERE k.kind = v.kind) > 0 AND $cheap AND $test",
            "SELECT id, CASE WHEN $guard THEN $value END FROM $view",
            "SELECT id FROM $view WHERE CASE WHEN $guard THEN $test END",
            "SELECT id FROM $view WHERE v.kind IS NULL OR v.kind = 0 OR $test",
            "SELECT sum($value) FILTER (WHERE $guard), count(*) FROM $view",
            "SELECT id, max(CASE WHEN $guard THEN $value END) OVER (PARTITION BY id % 3) FROM $view",
            "SELECT k.kind, (SELECT min($value) FROM $view WHERE v.kind = k.kind) FROM kinds k",
            "SELECT k.kind FROM kinds k WHERE bound IN (SELECT $value FROM $view WHERE v.kind = k.kind)",
            "SELECT * FROM (SELECT txt::int n, 60 / divisor AS share FROM ($valid) s) v WHERE $test",
            "SELECT * FROM (SELECT txt::int n, 60 / divisor AS share FROM ($valid) s) v JOIN kinds ON $test");
    return template
        .replace("$view", view() + " v")
        .replace("$valid", valid())
        .replace("$guard", guard)
        .replace("$cheap", dice.any("v.kind = 1", "v.kind > 0"))
        .replace("$test", test)
        .replace("$value", value);
  }

  private String view() {
    return dice.any(
        "parsed",
        "renamed",
        "(SELECT id, kind, txt::int n, 60 / divisor AS share FROM cell WHERE id > 3)",
        "(SELECT c.id, p.kind, p.n, p.share FROM cell c JOIN parsed p ON p.id = c.id)");
  }

  private String valid() {
    return "SELECT txt, divisor FROM cell %s SELECT txt, divisor FROM cell WHERE divisor = 0%s"
        .formatted(
            dice.any("EXCEPT", "EXCEPT ALL"),
            dice.any(
                "",
                " UNION SELECT '5', 4",
                " UNION ALL SELECT txt, divisor FROM cell WHERE id = 1"));
  }
}
