package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A table, view or sequence. These share one namespace in a schema.
public sealed interface Relation permits TableDescriptor, ViewDescriptor, SequenceDescriptor {
  int id();

  /// Returns the id of its schema.
  int schema();

  String name();

  /// Returns the defining query of a view or materialized view, as text; null for other relations.
  default @Nullable String query() {
    return null;
  }

  /// Returns its triggers, sorted by name.
  default List<TriggerDescriptor> triggers() {
    return List.of();
  }

  /// Returns a trigger by its name; null if there is none.
  default @Nullable TriggerDescriptor trigger(String wanted) {
    return triggers().stream().filter(each -> each.name().equals(wanted)).findAny().orElse(null);
  }

  /// A relation as it was resolved when the query was created.
  ///
  /// @param columns its column count at that time; the query does not see columns added later
  record Found(int id, int columns) {}

  /// Returns {@link #uses} by their names in its query, as {@link #written}. A query that has ids
  /// needs none.
  default Map<String, Found> names() {
    return Map.of();
  }

  /// Returns the {@link #names} of a query that has some relations by their schemas and present
  /// names.
  static Map<String, Found> named(List<Integer> relations, CatalogSnapshot catalog) {
    Map<String, Found> names = new HashMap<>();
    for (int id : relations) {
      if (catalog.find(id) instanceof Relation relation) {
        int columns =
            Lists.filter(catalog.described(relation).columns(), each -> !each.hidden()).size();
        names.put(
            written(List.of(catalog.schemaName(relation.schema()), relation.name())),
            new Found(id, columns));
      }
    }
    return names;
  }

  /// Returns a copy with other {@link #names}.
  default Relation finding(Map<String, Found> others) {
    return switch (this) {
      case ViewDescriptor view -> view.naming(others);
      case TableDescriptor table -> {
        Materialized view = table.materialized();
        yield view == null ? this : table.materializing(view.naming(others));
      }
      case SequenceDescriptor _ -> this;
    };
  }

  /// Returns a copy with another query text.
  default Relation saying(String text) {
    return switch (this) {
      case ViewDescriptor view -> view.spelled(view.columns(), text);
      case TableDescriptor table -> {
        Materialized view = table.materialized();
        yield view == null
            ? this
            : table.materializing(
                new Materialized(text, view.uses(), view.names(), view.populated()));
      }
      case SequenceDescriptor _ -> this;
    };
  }

  /// Returns a possibly qualified name with each part quoted.
  static String written(List<String> name) {
    return name.stream().map(QuotedName::always).collect(Collectors.joining("."));
  }

  /// Returns the ids of the relations that its query names.
  default List<Integer> uses() {
    return List.of();
  }

  /// Returns the names of its visible columns by their `attnum`s; none for a sequence.
  default Map<Integer, String> numberedColumns() {
    Map<Integer, String> all = new TreeMap<>();
    if (this instanceof TableDescriptor table) {
      Lists.filter(table.columns(), each -> !each.hidden())
          .forEach(each -> all.put(each.id(), each.name()));
    } else if (this instanceof ViewDescriptor view) {
      view.columns().forEach(name -> all.put(all.size() + 1, name));
    }
    return all;
  }

  /// Returns the `attnum` of a column.
  ///
  /// @throws SqlError 42703 if it has none of that name
  default int columnNumber(String column) {
    for (Map.Entry<Integer, String> each : numberedColumns().entrySet()) {
      if (each.getValue().equals(column)) {
        return each.getKey();
      }
    }
    throw new SqlError(
        SqlState.UNDEFINED_COLUMN,
        "column \"%s\" of relation \"%s\" does not exist".formatted(column, name()));
  }

  /// Returns its object kind, as statements name it.
  default ObjectKind statedAs() {
    return switch (this) {
      case TableDescriptor table ->
          table.materialized() == null ? ObjectKind.TABLE : ObjectKind.MATERIALIZED_VIEW;
      case ViewDescriptor _ -> ObjectKind.VIEW;
      case SequenceDescriptor _ -> ObjectKind.SEQUENCE;
    };
  }

  /// Returns a description for messages: `table people`.
  default String described() {
    return statedAs().words().toLowerCase(Locale.ROOT) + " " + name();
  }
}
