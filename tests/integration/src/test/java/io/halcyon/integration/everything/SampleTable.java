package io.halcyon.integration.everything;

import io.halcyon.core.runtime.Lists;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/// A generated table. Rows 1 and 2 hold the first and the second value of each column.
///
/// @param definition creates it with its types, partitions and indexes
/// @param drops drops the columns and attributes that exist only to be dropped
public record SampleTable(
    String name, List<Column> columns, List<String> definition, List<String> drops) {

  /// The value of the dropped columns and attributes of type `text`.
  public static final String DROPPED = "qzdropped";

  /// @param beforeDrops returns its value in a row, while the dropped attributes exist
  /// @param value the same afterwards
  /// @param searched whether a key or an index can find its values
  record Column(
      String name,
      String declaration,
      IntFunction<String> beforeDrops,
      IntFunction<String> value,
      boolean searched) {
    Column(String name, String declaration, IntFunction<String> value, boolean searched) {
      this(name, declaration, value, value, searched);
    }

    /// Such columns have their name in {@link SampleTable#drops}.
    boolean isDropped() {
      return name.startsWith("dropped");
    }
  }

  /// Returns the statement that inserts both rows, before the {@link #drops}.
  String load() {
    return "INSERT INTO %s VALUES (1, 0, %s), (2, 0, %s)"
        .formatted(
            name,
            join(columns, column -> column.beforeDrops().apply(1)),
            join(columns, column -> column.beforeDrops().apply(2)));
  }

  /// Updates row 1, and deletes row 2 in odd rounds and inserts it in even ones.
  List<String> changes(int round) {
    return List.of(
        "UPDATE %s SET round = %d WHERE id = 1".formatted(name, round),
        round % 2 == 1
            ? "DELETE FROM %s WHERE id = 2".formatted(name)
            : "INSERT INTO %s VALUES (2, %d, %s)"
                .formatted(name, round, join(live(), column -> column.value().apply(2))));
  }

  /// Returns a query that finds each row by all its keys at once; none if it has no keys.
  List<String> searches() {
    List<Column> keys = Lists.filter(live(), Column::searched);
    return keys.isEmpty() ? List.of() : List.of(search(keys, 1), search(keys, 2));
  }

  private String search(List<Column> keys, int row) {
    return "SELECT %s, id FROM %s WHERE %s"
        .formatted(
            Sql.literal(name),
            name,
            keys.stream()
                .map(key -> key.name() + " = " + key.value().apply(row))
                .collect(Collectors.joining(" AND ")));
  }

  private List<Column> live() {
    return Lists.filter(columns, column -> !column.isDropped());
  }

  static <T> String join(List<T> items, Function<T, String> text) {
    return items.stream().map(text).collect(Collectors.joining(", "));
  }
}
