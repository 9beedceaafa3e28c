package io.halcyon.sql.random;

import io.halcyon.core.runtime.Randomness;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/// Tables of a seed, with rows of few different values, many of them NULL.
///
/// @param statements what makes them
record RandomTables(List<Table> tables, List<String> statements) {
  private static final int LARGE = 900;

  /// @param columns as `alias.name`, with `%s` for the alias
  /// @param large whether it has so many rows that shards evaluate parts of statements, and that it
  ///   is better not joined with itself
  record Table(String name, List<Scope.Leaf> columns, boolean large) {
    Scope scope(String alias) {
      return new Scope(
          columns.stream()
              .map(column -> new Scope.Leaf(column.type(), column.sql().formatted(alias)))
              .toList(),
          alias + ".id");
    }
  }

  /// Whether the tables of a seed hold values at the edge of what there is.
  static boolean edges(long seed) {
    return seed % 3 == 0;
  }

  static RandomTables of(long seed) {
    RandomGenerator random = Randomness.seeded(seed);
    RandomExpressions values = new RandomExpressions(random, (_, _, _, _) -> "", edges(seed));
    List<Table> tables = new ArrayList<>();
    List<String> statements = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      List<String> types = new ArrayList<>(Templates.TYPES);
      Collections.shuffle(types, new java.util.Random(random.nextLong()));
      types = new ArrayList<>(types.subList(0, 4 + random.nextInt(5)));
      types.remove("int4");
      types.add("int4");
      List<Scope.Leaf> columns = new ArrayList<>(List.of(new Scope.Leaf("int4", "%s.id")));
      StringBuilder definition = new StringBuilder("id int PRIMARY KEY");
      for (String type : types) {
        String name = "c_" + type.replace("[]", "s");
        columns.add(new Scope.Leaf(type, "%s." + name));
        definition.append(", ").append(name).append(' ').append(declared(type));
      }
      String table = "t" + i;
      boolean large = i == 0 && seed % 4 == 0;
      int rows = large ? LARGE : 1 + random.nextInt(12);
      tables.add(new Table(table, columns, large));
      statements.add("CREATE TABLE " + table + " (" + definition + ")");
      statements.add("INSERT INTO " + table + " VALUES " + rows(types, values, rows));
      if (i > 1) {
        String type = types.get(random.nextInt(types.size()));
        String column =
            List.of("jsonb", "int4[]").contains(type) ? "id" : "c_" + type.replace("[]", "s");
        String index =
            values.any(
                List.of(
                    "(%s)",
                    "(%s DESC, id)", "(c_int4, %s)", "(%s) WHERE id > 3", "(%s, (id + 1))"));
        statements.add("CREATE INDEX ON " + table + " " + index.formatted(column));
      }
    }
    return new RandomTables(tables, statements);
  }

  private static String declared(String type) {
    return switch (type) {
      case "bpchar" -> "char(4)";
      case "numeric" -> "numeric(10,2)";
      default -> type;
    };
  }

  private static String rows(List<String> types, RandomExpressions values, int count) {
    List<String> rows = new ArrayList<>();
    for (int id = 0; id < count; id++) {
      List<String> cells = new ArrayList<>(List.of(Integer.toString(id)));
      for (String type : types) {
        cells.add(values.oneIn(5) ? "NULL" : values.value(type));
      }
      rows.add("(" + String.join(", ", cells) + ")");
    }
    return String.join(", ", rows);
  }
}
