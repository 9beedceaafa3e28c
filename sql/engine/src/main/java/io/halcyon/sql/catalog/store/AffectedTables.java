package io.halcyon.sql.catalog.store;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.PartitionTrees;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The transactions that a catalog change affects. One that has used such a table, or relied on
/// such an access, under the old catalog must not commit after the change. They are derived by
/// comparing the two catalogs, regardless of the statements. New and temporary tables are never
/// included.
///
/// @param tables the ids of the affected tables
/// @param forReaders those whose change also invalidates a transaction that has only read them
/// @param accessIds what roles have lost, as in {@link ActingRoles#accessIds}
public record AffectedTables(
    SortedSet<Integer> tables, SortedSet<Integer> forReaders, List<Integer> accessIds) {
  public static AffectedTables between(CatalogSnapshot from, CatalogSnapshot to) {
    CatalogSnapshot before = from.whole();
    CatalogSnapshot after = to.whole();
    List<DescriptorDiff> changes = DescriptorDiff.between(before, after);
    SortedSet<Integer> tables = redefinedBy(changes, before, after);
    SortedSet<Integer> forReaders =
        redefinedBy(Lists.filter(changes, AffectedTables::concernsReaders), before, after);
    Revocations revocations =
        new Revocations(before, after, Lists.map(changes, each -> each.latest().id()));
    Set<Access> lost = revocations.forDml();
    for (int table :
        Lists.filter(revocations.objectsThroughOwners(), id -> isStoredTable(id, before))) {
      tables.add(table);
      forReaders.add(table);
    }
    return new AffectedTables(
        tables, forReaders, lost.stream().map(Access::id).distinct().toList());
  }

  /// A new table that is no partition concerns only the writers of the tables that it references.
  private static boolean concernsReaders(DescriptorDiff change) {
    if (change.oldDescriptor() == null && change.latest() instanceof TableDescriptor created) {
      return created.partition() != null;
    }
    return !ReadVersions.isReadCompatible(change.oldDescriptor(), change.newDescriptor());
  }

  /// Returns the ids of the tables whose definition some changes affect.
  static SortedSet<Integer> redefinedBy(
      List<DescriptorDiff> changes, CatalogSnapshot before, CatalogSnapshot after) {
    SortedSet<Integer> ids = new TreeSet<>();
    for (DescriptorDiff change : changes) {
      if (change.latest() instanceof TableDescriptor table) {
        ids.add(table.id());
        for (int referenced : parents(change)) {
          if (before.find(referenced) instanceof TableDescriptor known) {
            before.partitions().subtree(known).forEach(each -> ids.add(each.id()));
          }
        }
        relatedPartitions(change, before, after).forEach(each -> ids.add(each.id()));
      } else if (change.oldDescriptor() instanceof UserDefinedType type) {
        before.tablesUsing(type).forEach(table -> ids.add(table.id()));
      }
    }
    ids.removeIf(id -> !isStoredTable(id, before));
    return ids;
  }

  private static boolean isStoredTable(int id, CatalogSnapshot catalog) {
    return catalog.find(id) instanceof TableDescriptor table && !table.temporary();
  }

  /// Returns a partition's ancestors, whose statements use it without naming it. If it was just
  /// attached, also returns the tables whose partition constraints have narrowed.
  private static List<TableDescriptor> relatedPartitions(
      DescriptorDiff change, CatalogSnapshot before, CatalogSnapshot after) {
    List<TableDescriptor> found = new ArrayList<>();
    if (change.oldDescriptor() instanceof TableDescriptor oldTable) {
      found.addAll(before.partitions().ancestors(oldTable));
    }
    if (change.newDescriptor() instanceof TableDescriptor newTable
        && newTable.partition() != null) {
      PartitionTrees trees = after.partitions();
      found.addAll(trees.ancestors(newTable));
      boolean stays =
          change.oldDescriptor() instanceof TableDescriptor oldTable
              && oldTable.partition() != null
              && oldTable.parent() == newTable.parent()
              && oldTable.partition().bound().equals(newTable.partition().bound());
      if (!stays) {
        found.addAll(trees.descendants(newTable));
        Stream.ofNullable(trees.scheme(after.table(newTable.parent())).defaultPartition())
            .map(trees::subtree)
            .forEach(found::addAll);
      }
    }
    return found;
  }

  /// Returns the parent tables to which a table's foreign keys have changed. A delete from a parent
  /// must know all its foreign keys.
  private static List<Integer> parents(DescriptorDiff change) {
    return change
        .versions()
        .flatMap(child -> ((TableDescriptor) child).foreignKeys().stream())
        .map(ForeignKeyDescriptor::table)
        .filter(parent ->
            !keysTo(parent, change.oldDescriptor()).equals(keysTo(parent, change.newDescriptor())))
        .toList();
  }

  private static List<ForeignKeyDescriptor> keysTo(int parent, @Nullable Descriptor child) {
    return child instanceof TableDescriptor table
        ? Lists.filter(table.foreignKeys(), key -> key.table() == parent)
        : List.of();
  }
}
