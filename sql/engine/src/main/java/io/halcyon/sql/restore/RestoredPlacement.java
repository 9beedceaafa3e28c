package io.halcyon.sql.restore;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.catalog.store.TablespaceRules;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.storage.Storage;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Decides which placement groups restored tables are loaded into. Group numbers differ between
/// clusters, so tablespaces are matched by name and labels.
///
/// A restored tablespace has two entries in the restore's map of storage ids. One is its
/// reservation. The other, under the tablespace's id, is a shadow id that encodes its new group.
///
/// @param objects the objects to restore, as they are in the backup; only a whole catalog includes
///   tablespaces
record RestoredPlacement(CatalogSnapshot backup, CatalogSnapshot target, List<Descriptor> objects) {
  /// Creates the groups of restored tablespaces, and allocates a shadow id for each needed storage
  /// id.
  ///
  /// @throws SqlError if the cluster cannot satisfy a placement rule
  Map<Integer, Integer> allocateShadowIds(Storage storage, Set<Integer> needed) {
    var _ = tablespaceIds();
    List<TablespaceDescriptor> restored =
        Lists.filter(backup.tablespaces().all(), objects::contains);
    restored.forEach(tablespace -> check(storage, tablespace));
    Map<Integer, Integer> storageIds = new TreeMap<>();
    for (TablespaceDescriptor old : restored) {
      TablespaceDescriptor created =
          new TablespaceRules(storage).create(old.id(), old.name(), old.options());
      storageIds.put(old.reservation(), created.reservation());
      storageIds.put(
          old.id(),
          StorageIdAllocator.allocateShadow(storage, StorageLocation.inGroup(created.group())));
    }
    Map<Integer, Integer> groups = groups(storageIds);
    needed.stream()
        .filter(number -> !storageIds.containsKey(number))
        .collect(Collectors.groupingBy(number -> groups.getOrDefault(number, 0)))
        .forEach((group, own) -> {
          Iterator<Integer> shadowIds =
              StorageIdAllocator.allocateShadows(
                      storage, StorageLocation.inGroup(group), own.size())
                  .iterator();
          own.forEach(number -> storageIds.put(number, shadowIds.next()));
        });
    return storageIds;
  }

  private static void check(Storage storage, TablespaceDescriptor tablespace) {
    try {
      storage.placement().check(tablespace.options());
    } catch (SqlError e) {
      throw new SqlError(
          e.sqlState(),
          "tablespace \"%s\" cannot be restored: %s".formatted(tablespace.name(), e.message()));
    }
  }

  /// Checks that the shadow ids are still in the groups that their tables belong in.
  void requireCurrent(Map<Integer, Integer> storageIds) {
    groups(storageIds)
        .forEach((number, group) -> {
          if (StoredKey.groupOf(storageIds.getOrDefault(number, 0)) != group) {
            throw new SqlError(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "the cluster's tablespaces have changed since the restore began: run it again");
          }
        });
  }

  /// Returns the ids of the cluster's tablespaces that replace the default tablespaces of restored
  /// databases.
  Map<Integer, Integer> tablespaceIds() {
    Map<Integer, Integer> ids = new HashMap<>();
    for (Descriptor object : objects) {
      if (object instanceof DatabaseDescriptor database
          && backup.find(database.tablespace()) instanceof TablespaceDescriptor old
          && !objects.contains(old)) {
        ids.put(old.id(), counterpart(old).id());
      }
    }
    return ids;
  }

  /// Returns the new group for each storage id of the tables.
  private Map<Integer, Integer> groups(Map<Integer, Integer> storageIds) {
    boolean ownDatabases = Lists.any(objects, DatabaseDescriptor.class::isInstance);
    Map<Integer, Integer> groups = new HashMap<>();
    for (Descriptor object : objects) {
      if (object instanceof TableDescriptor table) {
        int group = group(table, storageIds, ownDatabases);
        groups.put(table.storage(), group);
        table.indexes().forEach(index -> groups.put(index.storage(), group));
      }
    }
    groups.remove(0);
    return groups;
  }

  private int group(TableDescriptor table, Map<Integer, Integer> storageIds, boolean ownDatabases) {
    TablespaceDescriptor old = backup.tablespaces().ofGroup(table.group());
    if (old != null) {
      Integer shadowId = storageIds.get(old.id());
      return shadowId == null ? counterpart(old).group() : StoredKey.groupOf(shadowId);
    }
    if (ownDatabases) {
      return 0;
    }
    // The restored descriptor may have been put into a schema that the backup lacks.
    DatabaseDescriptor saved = backup.in(backup.databaseOf(backup.table(table.id()))).database();
    return target
        .tablespaces()
        .groupOf(
            saved.id() == DatabaseDescriptor.FIRST_ID
                ? target.database()
                : target.requireDatabase(saved.name()));
  }

  private TablespaceDescriptor counterpart(TablespaceDescriptor old) {
    TablespaceDescriptor namesake = target.tablespaces().named(old.name());
    if (namesake != null && namesake.options().satisfy(old.options())) {
      return namesake;
    }
    return target.tablespaces().all().stream()
        .filter(each -> each.options().labels().equals(old.options().labels()))
        .findFirst()
        .orElseThrow(() ->
            new SqlError(
                SqlState.UNDEFINED_OBJECT,
                "the backup pins data to tablespace \"%s\" (%s): create a tablespace with these labels first"
                    .formatted(old.name(), String.join(", ", old.options().asSql()))));
  }
}
