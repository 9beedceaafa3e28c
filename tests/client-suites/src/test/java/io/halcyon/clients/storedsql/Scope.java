package io.halcyon.clients.storedsql;

import io.halcyon.clients.storedsql.Catalog.Column;
import io.halcyon.clients.storedsql.Catalog.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The names that an expression can use. It need not be exact, since a statement that PostgreSQL
/// refuses is drawn again.
///
/// @param columns what `*` stands for, and what needs no qualifier
record Scope(List<Item> items, List<Column> columns, @Nullable Scope outer) {
  static final Scope EMPTY = new Scope(List.of(), List.of(), null);

  /// @param rowType 0 for an anonymous record, and -1 if there is no whole row
  record Item(String alias, List<Column> columns, long rowType) {}

  static Scope of(Item item) {
    return new Scope(List.of(item), item.columns, null);
  }

  static Scope of(Relation relation) {
    return of(new Item(relation.name().local(), relation.columns(), relation.rowType()));
  }

  Scope within(Scope enclosing) {
    return new Scope(items, columns, enclosing);
  }

  Scope and(Scope other) {
    return new Scope(concat(items, other.items), concat(columns, other.columns), outer);
  }

  /// Returns the columns whose names are enough to find them.
  List<Column> unqualified() {
    List<Column> found =
        new ArrayList<>(columns.stream().filter(c -> count(c.name()) == 1).toList());
    if (outer != null) {
      outer.unqualified().stream().filter(c -> count(c.name()) == 0).forEach(found::add);
    }
    return found;
  }

  List<Item> visibleItems() {
    List<Item> found = new ArrayList<>(items);
    if (outer != null) {
      outer.visibleItems().stream().filter(item -> !has(item.alias)).forEach(found::add);
    }
    return found;
  }

  boolean has(String alias) {
    return items.stream().anyMatch(item -> item.alias.equals(alias));
  }

  long count(String column) {
    return columns.stream().filter(c -> c.name().equals(column)).count();
  }

  static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
