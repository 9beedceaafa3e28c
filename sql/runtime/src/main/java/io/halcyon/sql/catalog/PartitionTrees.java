package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The hierarchies of partitioned tables in one version of the catalog. Thread-safe.
public final class PartitionTrees {
  private final CatalogSnapshot catalog;
  private final Map<Integer, PartitionScheme> schemes = new ConcurrentHashMap<>();
  private final Map<Integer, List<TableDescriptor>> triggered = new ConcurrentHashMap<>();
  private final Map<Integer, Boolean> selfReferencing = new ConcurrentHashMap<>();

  PartitionTrees(CatalogSnapshot catalog) {
    this.catalog = catalog;
  }

  /// Returns the bounds of a partitioned table's partitions, indexed for searching.
  public PartitionScheme scheme(TableDescriptor table) {
    return schemes.computeIfAbsent(table.id(), _ -> new PartitionScheme(table, children(table)));
  }

  /// Returns a table's direct partitions.
  public List<TableDescriptor> children(TableDescriptor table) {
    return !table.partitioned()
        ? List.of()
        : Lists.filter(
            CatalogSnapshot.only(
                TableDescriptor.class, catalog.lookUp(Lookup.REFERENCE, table.id())),
            each -> each.parent() == table.id());
  }

  /// Returns a table and its partitions at all levels, parents first.
  public List<TableDescriptor> subtree(TableDescriptor table) {
    List<TableDescriptor> all = new ArrayList<>(List.of(table));
    for (int i = 0; i < all.size(); i++) {
      all.addAll(children(all.get(i)));
    }
    return all;
  }

  /// Returns the {@link #subtree} without the table itself.
  public List<TableDescriptor> descendants(TableDescriptor table) {
    List<TableDescriptor> all = subtree(table);
    return all.subList(1, all.size());
  }

  /// Returns the tables of a {@link #subtree} that store rows.
  public List<TableDescriptor> leaves(TableDescriptor table) {
    return Lists.filter(subtree(table), each -> !each.partitioned());
  }

  /// Returns the tables that a table is a partition of, from its parent to the root.
  public List<TableDescriptor> ancestors(TableDescriptor table) {
    if (table.partition() == null) {
      return List.of();
    }
    List<TableDescriptor> all = new ArrayList<>();
    for (int id = table.parent(); id != 0; id = all.getLast().parent()) {
      all.add(catalog.table(id));
    }
    return all;
  }

  /// Returns a table, followed by its {@link #ancestors}.
  public List<TableDescriptor> withAncestors(TableDescriptor table) {
    return table.partition() == null
        ? List.of(table)
        : Stream.concat(Stream.of(table), ancestors(table).stream()).toList();
  }

  /// Returns whether a table is another one, or a partition of it at any level.
  public boolean isWithin(TableDescriptor table, int other) {
    return Lists.any(withAncestors(table), each -> each.id() == other);
  }

  /// Returns the tables of a {@link #subtree} that have triggers.
  public List<TableDescriptor> withTriggers(TableDescriptor table) {
    if (!table.partitioned()) {
      return table.triggers().isEmpty() ? List.of() : List.of(table);
    }
    return triggered.computeIfAbsent(
        table.id(), _ -> Lists.filter(subtree(table), each -> !each.triggers().isEmpty()));
  }

  /// Returns whether a foreign key may make a table's rows reference each other.
  public boolean refersToItself(TableDescriptor table) {
    Predicate<ForeignKeyDescriptor> inward =
        key -> isWithin(table, key.table()) || isWithin(catalog.table(key.table()), table.id());
    return table.partitioned()
        ? selfReferencing.computeIfAbsent(
            table.id(),
            _ -> Lists.any(subtree(table), each -> Lists.any(each.foreignKeys(), inward)))
        : Lists.any(table.foreignKeys(), inward);
  }

  /// Returns the index of a descendant that is attached to a table's index; null if there is none.
  public @Nullable IndexDescriptor indexIn(
      TableDescriptor descendant, TableDescriptor table, IndexDescriptor index) {
    int id = counterpart(descendant, table.id(), index.id());
    return descendant.indexes().stream().filter(each -> each.id() == id).findAny().orElse(null);
  }

  /// Returns the id of the copy that a descendant inherits of a table's index, constraint or
  /// trigger; 0 if there is none.
  public int counterpart(TableDescriptor descendant, int table, int object) {
    return descendant.id() == table
        ? object
        : Objects.requireNonNull(descendant.partition())
            .counterpart(counterpart(catalog.table(descendant.parent()), table, object));
  }
}
