package io.halcyon.sql.plans;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.plans.Queries.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Queries over {@link Tables} for what {@link Queries} seldom has: many inputs, cycles,
/// disjunctions across inputs, aggregates over joins and nested correlation.
record JoinQueries(SeededChoices dice, Conditions conditions) {
  /// Returns the statements of a seed, from an empty database on.
  static List<Query> workload(long seed, int queries) {
    SeededChoices dice = new SeededChoices(seed);
    Conditions conditions = new Conditions(dice);
    List<Query> all =
        new ArrayList<>(
            Lists.map(new Tables(dice, conditions).make(), sql -> new Query(sql, false)));
    JoinQueries joins = new JoinQueries(dice, conditions);
    for (int i = 0; i < queries; i++) {
      all.add(
          new Query(
              switch (dice.below(4)) {
                case 0 -> joins.aggregated();
                case 1 -> joins.nested();
                default -> joins.joined();
              },
              false));
    }
    Stream.of(
            "DROP TABLE IF EXISTS keyed",
            "CREATE TABLE keyed (LIKE big, PRIMARY KEY (%s))".formatted(dice.any("id", "id, g")),
            "INSERT INTO keyed SELECT * FROM big WHERE id % 19 > 0",
            "ANALYZE keyed",
            "ANALYZE few")
        .forEach(sql -> all.add(new Query(sql, false)));
    for (int i = 0; i < queries / 2; i++) {
      all.add(new Query(joins.overLongScan(), false));
    }
    return all;
  }

  /// Joins that shards can run, on the shard key and on other columns.
  private String overLongScan() {
    String key = dice.any("x.g", "y.g", "z.c", "x.id");
    return "SELECT %s, count(*), avg(x.a + y.b), min(z.id) FROM keyed x %s JOIN %s y ON y.id = x.id AND %s %s JOIN few z ON z.id = %s WHERE %s GROUP BY 1"
        .formatted(
            key,
            dice.any("", "LEFT"),
            dice.any("keyed", "keyed", "half"),
            dice.any("true", "y.a <> x.b", conditions.of("y", 0)),
            dice.any("", "LEFT"),
            dice.any("x.a", "y.b"),
            dice.oneIn(2)
                ? "true"
                : "%s EXISTS (SELECT FROM %s w WHERE w.id = %s AND w.a <> x.b)"
                    .formatted(
                        dice.any("", "NOT"),
                        dice.any("keyed", table()),
                        dice.any("x.id", "y.id", "x.r")));
  }

  private String table() {
    return dice.any("big", "big", "half", "half", "few");
  }

  private String joined() {
    int count = dice.any(2, 3, 3, 4, 5, 7, 12);
    StringBuilder from = new StringBuilder(table() + " t0");
    for (int i = 1; i < count; i++) {
      String row = "t" + i;
      String other = "t" + dice.below(i);
      // Each row matches one at most, so long joins stay small.
      String on = "%s.id = %s.%s".formatted(row, other, dice.any("id", "id", "r", "a", "b"));
      String more =
          switch (dice.below(8)) {
            case 0 -> " AND %s.g = t%d.g".formatted(row, dice.below(i));
            case 1 -> " AND " + conditions.of(dice.any(row, other), 0);
            default -> "";
          };
      from.append(
          " %s JOIN %s %s ON %s%s"
              .formatted(
                  dice.any("", "", "", "", "LEFT", "LEFT", "RIGHT"), table(), row, on, more));
    }
    String one = "t" + dice.below(count);
    String two = "t" + dice.below(count);
    String where =
        switch (dice.below(4)) {
          case 0 -> conditions.narrow(one);
          case 1 ->
              "%s AND %s AND %s OR %1$s AND %s AND %s"
                  .formatted(
                      dice.any(one + ".g = " + two + ".g", conditions.of(two, 0)),
                      conditions.of(one, 0),
                      conditions.of(two, 0),
                      conditions.of(one, 0),
                      conditions.of(two, 0));
          case 2 -> conditions.of(one, 1);
          default -> "true";
        };
    return dice.oneIn(3)
        ? "SELECT %s.id FROM %s WHERE %s ORDER BY 1 LIMIT %d"
            .formatted(two, from, where, dice.any(1, 20, 300))
        : "SELECT count(*), sum(%s.a), sum(%s.id) FROM %s WHERE %s"
            .formatted(one, two, from, where);
  }

  private String aggregated() {
    String key = dice.any("x.g", "x.id", "y.g", "x.c, y.g", "");
    return "SELECT %s count(*), %s(y.%s) FROM %s x %s JOIN big y ON y.%s = x.id WHERE %s%s"
        .formatted(
            key.isEmpty() ? "" : key + ",",
            dice.any("count", "sum", "min", "max"),
            conditions.number(),
            table(),
            dice.any("", "", "LEFT", "RIGHT", "FULL"),
            dice.any("a", "b", "g"),
            dice.oneIn(2) ? "true" : conditions.of(dice.any("x", "y"), 0),
            key.isEmpty() ? "" : " GROUP BY " + key);
  }

  private String nested() {
    String inner =
        "FROM few z WHERE z.%s %s y.%1$s AND z.%s %s x.%3$s"
            .formatted(
                conditions.number(),
                dice.any("=", "<"),
                conditions.number(),
                dice.any("=", ">", "<>"));
    String from =
        "FROM few y%s WHERE %s AND %s"
            .formatted(
                dice.any("", "", " LEFT JOIN few w ON w.g = y.g AND w.a < x.a"),
                dice.any("y.a < x.a", "y.g = x.g", conditions.loose("x", "y")),
                dice.any(
                        "true",
                        "EXISTS (SELECT %s)",
                        "NOT EXISTS (SELECT %s)",
                        "y.g > (SELECT count(*) %s)")
                    .formatted(inner));
    String value =
        dice.any(
                "(SELECT count(*) + x.g %s)",
                "(SELECT max(y.a - x.b) %s)",
                "EXISTS (SELECT %s)",
                "x.b NOT IN (SELECT y.b %s)",
                "(SELECT count(*) %s HAVING count(*) < x.g)",
                "ARRAY(SELECT y.id %s ORDER BY 1 DESC LIMIT 3 OFFSET 1)",
                "ARRAY(SELECT count(y.a) %s GROUP BY y.g ORDER BY y.g)")
            .formatted(from);
    return "SELECT x.id, %s FROM %s x WHERE %s".formatted(value, table(), conditions.narrow("x"));
  }
}
