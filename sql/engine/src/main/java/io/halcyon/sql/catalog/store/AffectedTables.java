package io.halcyon.sql.catalog.store;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.PartitionTrees;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.catalog.ViewDescriptor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Determines the tables that a catalog change affects. A transaction that has used one of them
/// under the old catalog must not commit after the change. The tables are derived by comparing the
/// two catalogs, regardless of the statements. Stateless.
public final class AffectedTables {
  private AffectedTables() {}

  /// Returns the ids of the affected tables. New and temporary tables are never included.
  public static SortedSet<Integer> tables(CatalogSnapshot from, CatalogSnapshot to) {
    return tables(from, to, _ -> true);
  }

  /// Returns the tables whose change also invalidates a transaction that has only read them.
  public static SortedSet<Integer> forReaders(CatalogSnapshot from, CatalogSnapshot to) {
    return tables(
        from,
        to,
        change -> !ReadVersions.isReadCompatible(change.oldDescriptor(), change.newDescriptor()));
  }

  private static SortedSet<Integer> tables(
      CatalogSnapshot from, CatalogSnapshot to, Predicate<DescriptorDiff> counts) {
    CatalogSnapshot before = from.whole();
    CatalogSnapshot after = to.whole();
    SortedSet<Integer> ids = new TreeSet<>();
    for (DescriptorDiff change : Lists.filter(DescriptorDiff.between(before, after), counts)) {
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
      } else if (change.oldDescriptor() instanceof RoleDescriptor role) {
        ids.addAll(objectsWithLostPrivileges(role, change.newDescriptor(), after));
      }
    }
    ids.removeIf(id -> !(before.find(id) instanceof TableDescriptor table) || table.temporary());
    return ids;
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

  /// Returns the objects on which a role may have lost privileges, or all objects if the loss
  /// cannot be narrowed down.
  private static List<Integer> objectsWithLostPrivileges(
      RoleDescriptor old, @Nullable Descriptor changed, CatalogSnapshot after) {
    if (!(changed instanceof RoleDescriptor current)
        || !current.attributes().containsAll(old.attributes())
        || current.is(RoleDescriptor.Attribute.NO_INHERIT)
            != old.is(RoleDescriptor.Attribute.NO_INHERIT)
        || !current.memberOf().containsAll(old.memberOf())) {
      return ids(after);
    }
    List<Integer> lost =
        Lists.filter(
            old.objectsDifferingIn(current),
            object -> !current.grantOn(object).includes(old.grantOn(object)));
    List<Integer> reached = new ArrayList<>();
    Set<Integer> databases = new HashSet<>();
    for (int id : lost) {
      switch (after.find(id)) {
        case null -> {
          // The object was dropped.
        }
        case TableDescriptor _, DatabaseDescriptor _, TablespaceDescriptor _ -> reached.add(id);
        case ViewDescriptor view -> {
          List<Descriptor> sources = sources(view, after);
          sources.forEach(source -> reached.add(source.id()));
          if (!keepsAccess(current, id, after)
              && !sources.stream().allMatch(source -> usesOnlyRelations(source, after))) {
            databases.add(after.databaseOf(view));
          }
        }
        // The behaviour of these functions depends on their owner.
        case FunctionDescriptor function when function.definer() || function.overloads() ->
            databases.add(after.databaseOf(function));
        // A statement on any table may use a schema, sequence, type or function.
        case Descriptor other -> {
          if (!keepsAccess(current, id, after)) {
            databases.add(after.databaseOf(other));
          }
        }
      }
    }
    databases.forEach(database -> reached.addAll(ids(after.in(database))));
    return reached;
  }

  /// Returns whether a role and its members have all privileges on an object without their own
  /// grant, as after `OWNER TO` in a dump.
  private static boolean keepsAccess(RoleDescriptor role, int object, CatalogSnapshot catalog) {
    if (role.is(RoleDescriptor.Attribute.SUPERUSER)) {
      return !Lists.any(catalog.roles(), member -> member.memberOf().contains(role.id()));
    }
    RoleDescriptor owner = catalog.owner(object);
    return role.memberOf().contains(owner.id())
        && !role.is(RoleDescriptor.Attribute.NO_INHERIT)
        && owner.owns().contains(object)
        && owner.forgoneOn(object).isEmpty();
  }

  /// Returns a view and the relations that it reads, directly or through other views.
  private static List<Descriptor> sources(ViewDescriptor view, CatalogSnapshot catalog) {
    List<Descriptor> found = new ArrayList<>(List.of(view));
    Set<Integer> seen = new HashSet<>(Set.of(view.id()));
    for (int i = 0; i < found.size(); i++) {
      if (found.get(i) instanceof ViewDescriptor each) {
        each.uses().stream()
            .filter(seen::add)
            .flatMap(id -> Stream.ofNullable(catalog.find(id)))
            .forEach(found::add);
      }
    }
    return found;
  }

  /// Returns whether a relation is a table, or a view that affects only the relations that it
  /// names.
  private static boolean usesOnlyRelations(Descriptor relation, CatalogSnapshot catalog) {
    return relation instanceof TableDescriptor
        || (relation instanceof ViewDescriptor view
            && !view.uses().isEmpty()
            && view.triggers().isEmpty()
            && catalog
                .in(catalog.databaseOf(view))
                .routines()
                .calledIn(Dependencies.texts(view))
                .isEmpty());
  }

  private static List<Integer> ids(CatalogSnapshot catalog) {
    return catalog.all().stream().map(Descriptor::id).toList();
  }
}
