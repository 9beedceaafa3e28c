package io.halcyon.sql.catalog;

import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The tablespaces of one version of the catalog, of which there are at most 63.
public record Tablespaces(CatalogSnapshot catalog) {
  public List<TablespaceDescriptor> all() {
    return catalog.ofKind(TablespaceDescriptor.class, CatalogSnapshot.CLUSTER);
  }

  public @Nullable TablespaceDescriptor named(String name) {
    return all().stream().filter(each -> each.name().equals(name)).findAny().orElse(null);
  }

  /// @throws SqlError 42704 if there is none of that name; 0A000 for `pg_default`
  public TablespaceDescriptor require(String name) {
    TablespaceDescriptor found = named(name);
    if (found == null) {
      throw name.equals(TablespaceDescriptor.DEFAULT_NAME)
          ? SqlError.unsupported("changing tablespace pg_default")
          : TablespaceDescriptor.missing(name);
    }
    return found;
  }

  /// Returns null for the default group.
  public @Nullable TablespaceDescriptor ofGroup(int group) {
    return group == 0
        ? null
        : all().stream().filter(each -> each.group() == group).findAny().orElse(null);
  }

  public String nameOf(int group) {
    TablespaceDescriptor found = ofGroup(group);
    return found == null ? TablespaceDescriptor.DEFAULT_NAME : found.name();
  }

  /// @throws SqlError 42704 if there is no such tablespace
  public int groupNamed(String name) {
    return name.equals(TablespaceDescriptor.DEFAULT_NAME) ? 0 : require(name).group();
  }

  /// Returns the group that a database's tables are in by default.
  public int groupOf(DatabaseDescriptor database) {
    return catalog.find(database.tablespace()) instanceof TablespaceDescriptor own
        ? own.group()
        : 0;
  }

  /// Returns the visible tables of a group, apart from temporary ones. Scans the catalog.
  public List<TableDescriptor> tablesIn(int group) {
    return catalog.all().stream()
        .filter(TableDescriptor.class::isInstance)
        .map(TableDescriptor.class::cast)
        .filter(table -> table.group() == group && !table.temporary())
        .toList();
  }

  /// Returns the non-default placement groups of some relations, including their partitions and the
  /// base tables of views.
  public Set<Integer> groupsBehind(Collection<Integer> relations) {
    Set<Integer> groups = new TreeSet<>();
    Set<Integer> seen = new HashSet<>(relations);
    List<Integer> left = new ArrayList<>(all().isEmpty() ? List.of() : relations);
    while (!left.isEmpty()) {
      Descriptor relation = catalog.find(left.removeLast());
      if (relation instanceof TableDescriptor table) {
        catalog.partitions().subtree(table).forEach(each -> groups.add(each.group()));
      } else if (relation instanceof ViewDescriptor view) {
        view.uses().stream().filter(seen::add).forEach(left::add);
      }
    }
    groups.remove(0);
    return groups;
  }
}
