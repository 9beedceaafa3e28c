package io.halcyon.sql.restore;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogVersionGate;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Restores tables from a backup. It restores either the whole catalog into an empty cluster, or
/// some tables or one database next to the existing objects.
///
/// The keys are loaded under new storage ids that no catalog references (docs/adr/0025). {@link
/// #finish} then commits a catalog that references them. The tables therefore appear atomically,
/// and cannot collide with keys that the cluster stored before.
///
/// Immutable; thread-safe.
public final class TableRestore {
  private final SavedCatalog saved;
  private final RestoreScope scope;

  /// @param names the table names, as written in SQL; empty to restore everything
  public TableRestore(SavedCatalog saved, List<String> names) {
    this(saved, new RestoreScope(names, "", ""));
  }

  public TableRestore(SavedCatalog saved, RestoreScope scope) {
    this.saved = saved;
    this.scope = scope;
  }

  /// Returns notes for the user about what the restore omits or changes.
  public List<String> notes(Storage storage) {
    if (scope.tables().isEmpty()) {
      return List.of();
    }
    CatalogSnapshot target = storage.readSnapshot(CatalogStore::load);
    List<Descriptor> objects = selectObjects(target).objects();
    List<String> notes = new ArrayList<>(ForeignKeyNotes.of(saved.snapshot(), objects));
    notes.addAll(new RestoredOwners(saved.snapshot(), target, objects).notes());
    return notes;
  }

  /// Allocates a new storage id for each storage id of the backup whose keys are needed.
  ///
  /// @return the new storage ids, by those in the backup
  /// @throws SqlError if the tables cannot be restored into the cluster
  public Map<Integer, Integer> begin(Storage storage) {
    CatalogSnapshot target = storage.readSnapshot(CatalogStore::load);
    if (scope.isAll()) {
      CatalogVersionGate.require(storage, target, saved.snapshot());
    }
    List<Descriptor> objects = selectObjects(target).objects();
    CatalogVersionGate.require(storage, target, objects);
    return new RestoredPlacement(saved.snapshot(), target, objects)
        .allocateShadowIds(storage, storageIds(objects));
  }

  /// Renews storage ids while their keys are loaded. Must be called every few minutes.
  ///
  /// @throws SqlError if the ids have already expired
  public static void renew(Storage storage, List<Integer> storageIds) {
    storage.update(transaction -> {
      if (!StorageIdAllocator.renewAll(transaction, storageIds)) {
        throw timedOut();
      }
    });
  }

  private static SqlError timedOut() {
    return new SqlError(
        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
        "the restore timed out and its loaded data was discarded: run it again");
  }

  /// Writes the catalog entries that reference the loaded keys. Idempotent.
  ///
  /// @param transaction the transaction that changes the catalog; see
  ///   `DistributedSqlEngine.changeCatalog`
  /// @param level the cluster version
  /// @param storageIds the result of {@link #begin}
  /// @return the ids of the restored tables; empty if an earlier call succeeded but its response
  ///   was lost
  /// @throws SqlError if the tables can no longer be restored into the cluster
  public List<Integer> finish(
      StorageTransaction transaction, int level, Map<Integer, Integer> storageIds) {
    CatalogSnapshot current = CatalogStore.load(transaction);
    if (storageIds.values().stream().anyMatch(number -> references(current, number))) {
      return List.of();
    }
    SelectedObjects selected = selectObjects(current);
    if (!storageIds.keySet().equals(storageIds(selected.objects()))) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "the cluster's types or sequences have changed since the restore began: run it "
              + "again");
    }
    if (!StorageIdAllocator.publishAll(transaction, storageIds.values())) {
      throw timedOut();
    }
    var placement = new RestoredPlacement(saved.snapshot(), current, selected.objects());
    placement.requireCurrent(storageIds);
    Map<Integer, Integer> ids = ids(transaction, selected);
    ids.putAll(placement.tablespaceIds());
    Renumbering renumbering = new Renumbering(ids, storageIds);
    if (scope.isAll()) {
      saved.takeIds(transaction);
    }
    List<Descriptor> objects = selected.objects().stream().map(renumbering::of).toList();
    int implied = SchemaDescriptor.PUBLIC.id();
    boolean dropped = scope.isAll() && saved.snapshot().find(implied) == null;
    CatalogEdit edit = new CatalogEdit(current);
    edit.replace(objects, dropped ? List.of(implied) : List.of());
    if (!scope.database().isEmpty()) {
      edit.replace(
          new RestoredDatabase(saved.snapshot(), scope, current).grantees(renumbering), List.of());
    } else if (!scope.isAll()) {
      new RestoredOwners(saved.snapshot(), current, selected.objects()).record(edit, renumbering);
    }
    edit.write(transaction, level, _ -> false);
    return objects.stream().filter(TableDescriptor.class::isInstance).map(Descriptor::id).toList();
  }

  private static boolean references(CatalogSnapshot catalog, int number) {
    return catalog.usesStorageId(number)
        || Lists.any(catalog.tablespaces().all(), each -> each.reservation() == number)
        || catalog.withPart(number).stream()
            .anyMatch(object ->
                object instanceof SequenceDescriptor sequence && sequence.position() == number);
  }

  /// The objects to write to the catalog.
  ///
  /// @param objects the objects as they are in the backup
  /// @param existingIds the ids of existing cluster objects that replace objects of the backup
  private record SelectedObjects(List<Descriptor> objects, Map<Integer, Integer> existingIds) {}

  private SelectedObjects selectObjects(CatalogSnapshot target) {
    if (scope.isAll()) {
      requireNone(target);
      List<Descriptor> objects = new ArrayList<>(saved.objects());
      DatabaseDescriptor first = saved.snapshot().database();
      // The first database's descriptor determines whether the schema `public` exists.
      if (!objects.contains(first) && !first.equals(target.database())) {
        objects.add(first);
      }
      return new SelectedObjects(objects, Map.of());
    }
    CatalogSnapshot backup = saved.snapshot();
    if (!scope.database().isEmpty()) {
      RestoredDatabase database = new RestoredDatabase(backup, scope, target);
      return new SelectedObjects(database.objects(), database.roles());
    }
    Map<DatabaseDescriptor, List<String>> byDatabase =
        scope.tables().stream()
            .collect(Collectors.groupingBy(name -> backup.databaseNamedIn(QuotedName.parts(name))));
    SelectedObjects all = new SelectedObjects(new ArrayList<>(), new HashMap<>());
    byDatabase.forEach((database, tables) -> {
      int there =
          database.id() == DatabaseDescriptor.FIRST_ID
              ? database.id()
              : target.requireDatabase(database.name()).id();
      TableSelection selection = choose(backup.in(database.id()), tables, target.in(there));
      all.objects().addAll(selection.selected());
      all.existingIds().putAll(selection.existingIds());
    });
    new RestoredOwners(backup, target, all.objects()).requireSafe();
    return all;
  }

  private TableSelection choose(
      CatalogSnapshot backup, List<String> tables, CatalogSnapshot target) {
    if (scope.newName().isEmpty()) {
      return new TableSelection(backup, tables, target);
    }
    var renamed =
        new RenamedTable(backup, TableSelection.find(backup, tables.getFirst()), scope.newName());
    return new TableSelection(renamed.catalog(), List.of(renamed.qualifiedName()), target);
  }

  /// Built-in objects, such as the initial superuser, do not prevent the restore.
  private static void requireNone(CatalogSnapshot target) {
    for (Descriptor object : target.all()) {
      if (object.id() >= CatalogSnapshot.FIRST_USER_ID) {
        throw new SqlError(
            SqlState.DUPLICATE_OBJECT,
            ("the cluster has tables or other objects of SQL, such as \"%s\": restore into an empty"
                    + " cluster, or name the tables to restore")
                .formatted(object.name()));
      }
    }
  }

  /// Returns the storage ids of the objects' keys.
  private static NavigableSet<Integer> storageIds(List<Descriptor> objects) {
    NavigableSet<Integer> storageIds = new TreeSet<>();
    for (Descriptor object : objects) {
      if (object instanceof TableDescriptor table) {
        storageIds.add(table.storage());
        table.indexes().stream()
            .map(IndexDescriptor::storage)
            .filter(storage -> storage != 0)
            .forEach(storageIds::add);
      } else if (object instanceof SequenceDescriptor sequence) {
        storageIds.add(sequence.positionKey());
      } else if (object instanceof TablespaceDescriptor tablespace) {
        storageIds.addAll(List.of(tablespace.id(), tablespace.reservation()));
      }
    }
    return storageIds;
  }

  /// Returns the new object ids. A whole catalog keeps its ids.
  private Map<Integer, Integer> ids(StorageTransaction transaction, SelectedObjects selected) {
    Map<Integer, Integer> ids = new HashMap<>(selected.existingIds());
    if (!scope.isAll()) {
      // Sorted, because the ids of a composite type must stay consecutive.
      Set<Integer> old = new TreeSet<>();
      selected.objects().forEach(object -> old.addAll(TableSelection.ids(object)));
      int next = CatalogStore.allocateIds(transaction, old.size());
      for (int id : old) {
        ids.put(id, next++);
      }
    }
    return ids;
  }
}
