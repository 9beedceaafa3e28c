package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Placement;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.store.ColocationGroupChooser;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.catalog.store.TablespaceRules;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.Storage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Decides which placement groups and colocation groups restored tables are loaded into. Group
/// numbers differ between clusters, so tablespaces are matched by name and labels.
///
/// A restored tablespace has two entries in the restore's map of storage ids. One is its
/// reservation. The other, under the tablespace's id, is a shadow id that encodes its new group.
///
/// @param objects the objects to restore, as they are in the backup; only a whole catalog includes
///   tablespaces
/// @param whole whether they are the whole catalog
record RestoredPlacement(
    CatalogSnapshot backup, CatalogSnapshot target, List<Descriptor> objects, boolean whole) {
  /// Creates the groups of restored tablespaces, and allocates a shadow id for each needed storage
  /// id.
  ///
  /// @throws SqlError if the cluster cannot satisfy a placement rule
  Map<Integer, Integer> allocateShadowIds(Storage storage, Set<Integer> needed) {
    var _ = tablespaceIds();
    List<TablespaceDescriptor> restored =
        Lists.filter(backup.tablespaces().all(), objects::contains);
    restored.forEach(tablespace -> check(storage, tablespace));
    // The groups of a restore that fails take room for many minutes.
    storage.placement().checkRoomForNew(Lists.map(restored, TablespaceDescriptor::options));
    Map<Integer, Integer> storageIds = new TreeMap<>();
    for (TablespaceDescriptor old : restored) {
      TablespaceDescriptor created =
          new TablespaceRules(storage).create(old.id(), old.name(), old.options());
      storageIds.put(old.reservation(), created.reservation());
      storageIds.put(
          old.id(),
          StorageIdAllocator.allocateShadow(storage, StorageLocation.inGroup(created.group())));
    }
    Map<Integer, StorageLocation> locations = colocated(storage);
    groups(storageIds)
        .forEach((number, group) -> {
          if (group != 0) {
            locations.put(number, StorageLocation.inGroup(group));
          }
        });
    Map<Integer, StorageLocation> missing = new HashMap<>();
    needed.stream()
        .filter(number -> !storageIds.containsKey(number))
        .forEach(
            number -> missing.put(number, locations.getOrDefault(number, StorageLocation.SPREAD)));
    storageIds.putAll(
        storage.transact(transaction -> StorageIdAllocator.allocateShadows(transaction, missing)));
    return storageIds;
  }

  /// Returns the new location for each colocated storage id of the backup. A restored database gets
  /// a group as a new one does, because this cluster's ring and databases differ.
  private Map<Integer, StorageLocation> colocated(Storage storage) {
    Map<Integer, StorageLocation> databases = newGroups(storage);
    Map<Integer, StorageLocation> locations = new HashMap<>();
    for (Descriptor object : objects) {
      for (int number : colocatedIds(object)) {
        locations.put(
            number,
            databases.computeIfAbsent(
                savedDatabase(object).id(),
                _ -> StorageLocation.colocatedWith(existingDatabase(object))));
      }
    }
    return locations;
  }

  /// Returns the locations of the restored databases, by their ids in the backup.
  private Map<Integer, StorageLocation> newGroups(Storage storage) {
    Map<Integer, StorageLocation> locations = new HashMap<>();
    if (Lists.any(objects, DatabaseDescriptor.class::isInstance)
        && Lists.any(objects, object -> !colocatedIds(object).isEmpty())) {
      var chooser = new ColocationGroupChooser(storage.placement());
      chooser.count(target.databases());
      for (Descriptor object : objects) {
        if (object instanceof DatabaseDescriptor database && !isDefault(database)) {
          locations.put(database.id(), new StorageLocation(0, chooser.choose(database.id())));
        }
      }
    }
    return locations;
  }

  /// Returns whether a restored database replaces the cluster's first one, instead of being a copy.
  private boolean isDefault(DatabaseDescriptor database) {
    return database.id() == DatabaseDescriptor.FIRST_ID && whole;
  }

  /// Returns the ids of a table that is colocated in the backup, or of such a sequence.
  private static List<Integer> colocatedIds(Descriptor object) {
    return switch (object) {
      case TableDescriptor table when table.colocated() ->
          Stream.concat(
                  Stream.of(table.storage()),
                  table.indexes().stream().map(IndexDescriptor::storage).filter(id -> id != 0))
              .toList();
      case SequenceDescriptor sequence when StorageLocation.of(sequence.position()).colocated() ->
          List.of(sequence.position());
      default -> List.of();
    };
  }

  /// Returns the restored objects with the colocation groups that their keys were loaded into.
  List<Descriptor> located(Map<Integer, Integer> storageIds) {
    Map<Integer, Integer> loaded = new HashMap<>();
    for (Descriptor object : objects) {
      for (int number : colocatedIds(object)) {
        StorageLocation location = StorageLocation.of(storageIds.getOrDefault(number, 0));
        if (location.colocated()) {
          loaded.putIfAbsent(savedDatabase(object).id(), location.colocationGroup());
        }
      }
    }
    return Lists.map(
        objects,
        object ->
            switch (object) {
              case DatabaseDescriptor database
                  when !isDefault(database) && loaded.containsKey(database.id()) ->
                  database.inColocationGroup(loaded.get(database.id()));
              // The target database's default tablespace takes precedence.
              case TableDescriptor table
                  when table.placement().mode() == Placement.Mode.COLOCATED
                      && StorageLocation.of(storageIds.getOrDefault(table.storage(), 0)).pinned() ->
                  table.withPlacement(Placement.DEFAULT);
              default -> object;
            });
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
    return target.tablespaces().groupOf(existingDatabase(table));
  }

  private DatabaseDescriptor savedDatabase(Descriptor object) {
    // The restored descriptor may have been put into a schema that the backup lacks.
    Descriptor saved = Objects.requireNonNull(backup.find(object.id()));
    return backup.in(backup.databaseOf(saved)).database();
  }

  /// Returns the cluster's database that an object is restored into.
  private DatabaseDescriptor existingDatabase(Descriptor object) {
    DatabaseDescriptor saved = savedDatabase(object);
    return saved.id() == DatabaseDescriptor.FIRST_ID
        ? target.database()
        : target.requireDatabase(saved.name());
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
