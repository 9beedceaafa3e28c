package io.halcyon.sql.catalog.store;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.error.SqlError;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The {@link CatalogItem}s that a catalog change writes, and those that it relies on. Two changes
/// are *independent* if neither writes an item of the other
/// (docs/internals/catalog-and-ddl.md#concurrent-ddl). Not thread-safe.
public final class Footprint {
  private final Map<CatalogItem, Boolean> items = new LinkedHashMap<>();

  /// Adds an item as written.
  public void write(CatalogItem item) {
    items.put(item, true);
  }

  /// Adds an item as relied on, unless it is written.
  public void read(CatalogItem item) {
    items.putIfAbsent(item, false);
  }

  public void addAll(Footprint other) {
    other.items.forEach((item, written) -> items.merge(item, written, Boolean::logicalOr));
  }

  /// Returns each item, with whether it is written.
  public Map<CatalogItem, Boolean> items() {
    return Collections.unmodifiableMap(items);
  }

  public boolean isEmpty() {
    return items.isEmpty();
  }

  /// Returns the part with the selected items.
  public Footprint filter(Predicate<CatalogItem> selected) {
    Footprint part = new Footprint();
    items.forEach((item, written) -> {
      if (selected.test(item)) {
        part.items.put(item, written);
      }
    });
    return part;
  }

  /// Returns an item on which the two changes conflict; null if they are independent.
  public @Nullable CatalogItem conflictWith(Footprint other) {
    Footprint smaller = items.size() <= other.items.size() ? this : other;
    Footprint larger = smaller == this ? other : this;
    for (Map.Entry<CatalogItem, Boolean> item : smaller.items.entrySet()) {
      Boolean written = larger.items.get(item.getKey());
      if (written != null && (written || item.getValue())) {
        return item.getKey();
      }
    }
    return null;
  }

  /// Checks that this change is independent of one that has committed.
  ///
  /// @param catalogs where to find the names of objects
  /// @throws SqlError 40001, naming the conflicting object
  public void requireIndependentOf(Footprint first, List<CatalogSnapshot> catalogs) {
    CatalogItem item = conflictWith(first);
    if (item == null) {
      return;
    }
    String name = nameOf(item.id(), catalogs);
    boolean mine = items.getOrDefault(item, false);
    boolean theirs = first.items.getOrDefault(item, false);
    throw switch (item.kind()) {
      case NAME, EXTENSION -> conflict("Both transactions use the name \"%s\".", item.detail());
      case ACCESS ->
          conflict(
              "It revoked a privilege of role \"%s\".",
              nameOf(Integer.parseInt(item.detail()), catalogs));
      case DEFINITION, STRUCTURE, PRIVILEGES, MEMBERSHIP, SETTINGS, DEFAULT_PRIVILEGES -> {
        if (mine && theirs) {
          yield conflict("Both change \"%s\".", name);
        }
        yield mine
            ? conflict("This transaction changes \"%s\", which the other depends on.", name)
            : conflict("It changed \"%s\", which this transaction depends on.", name);
      }
    };
  }

  static SqlError conflict(String why, String name) {
    return SchemaConflicts.changedMeanwhile(
        "Another transaction has committed first. " + why.formatted(name));
  }

  private static String nameOf(int id, List<CatalogSnapshot> catalogs) {
    return catalogs.stream()
        .flatMap(catalog -> Stream.ofNullable(catalog.whole().find(id)))
        .map(Descriptor::name)
        .findFirst()
        .orElse("object " + id);
  }
}
