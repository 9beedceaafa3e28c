package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.version.Finalization;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.InvalidIndexes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.catalog.store.StorageMeter;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.reference.TextResolver;
import io.halcyon.sql.storage.LockingAccess;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Restores tables from a backup. It restores either the whole catalog into an empty cluster, or
/// some tables or one database next to the existing objects.
///
/// The keys are loaded under new storage ids that no catalog references (docs/adr/0025). {@link
/// #finish} then commits a catalog that references them. The tables therefore appear atomically,
/// and cannot collide with keys that the cluster stored before.
///
/// Immutable; thread-safe.
public final class TableRestore {
  private static final String OID_REMEDY =
      "restore the whole backup into an empty cluster, and use pg_dump";

  private final SavedCatalog saved;
  private final RestoreScope scope;
  private final Function<StorageReads, CatalogSnapshot> catalogs;

  /// @param names the table names, as written in SQL; empty to restore everything
  public TableRestore(SavedCatalog saved, List<String> names) {
    this(saved, new RestoreScope(names, "", ""));
  }

  public TableRestore(SavedCatalog saved, RestoreScope scope) {
    this(saved, scope, CatalogStore::load);
  }

  /// @param catalogs reads the cluster's whole catalog as a transaction sees it
  public TableRestore(
      SavedCatalog saved, RestoreScope scope, Function<StorageReads, CatalogSnapshot> catalogs) {
    this.catalogs = catalogs;
    this.saved = saved.withInvalidIndexes();
    this.scope = scope;
  }

  /// Returns notes for the user about what the restore omits or changes.
  public List<String> notes(Storage storage) {
    CatalogSnapshot target = storage.readSnapshot(catalogs::apply);
    SelectedObjects selected = selectObjects(target);
    List<Descriptor> objects = selected.objects();
    List<String> notes = new ArrayList<>();
    if (Lists.any(
        objects,
        each ->
            each instanceof TableDescriptor table
                && !InvalidIndexes.rebuildable(table, saved.snapshot().whole()).isEmpty())) {
      notes.add(
          "indexes with an expression or a predicate are rebuilt in the background, and halcyon doctor lists them until then; a unique one takes no new keys meanwhile");
    }
    if (!settings().isEmpty()) {
      notes.add(
          "these settings of ALTER SYSTEM are restored: " + String.join(", ", settings().keySet()));
    }
    if (scope.tables().isEmpty()) {
      notes.addAll(ReplicationNotes.ofDatabases(objects));
      return notes;
    }
    notes.addAll(ForeignKeyNotes.of(saved.snapshot(), objects));
    notes.addAll(new RestoredOwners(saved.snapshot(), target, objects).notes());
    notes.addAll(
        ReplicationNotes.ofTables(saved.snapshot(), target, objects, selected.existingIds()));
    return notes;
  }

  /// Returns the settings of `ALTER SYSTEM` that the caller must apply before {@link #finish}, so
  /// that the tables never appear without their auditing.
  public Map<String, String> settings() {
    return scope.isAll() ? saved.settings().values() : Map.of();
  }

  /// Allocates a new storage id for each storage id of the backup whose keys are needed.
  ///
  /// @return the new storage ids, by those in the backup
  /// @throws SqlError if the tables cannot be restored into the cluster
  public Map<Integer, Integer> begin(Storage storage) {
    if (saved.needsFinalizedCluster()) {
      storage.requireFinalized("restoring a backup of cluster version " + Finalization.AFTER);
    }
    CatalogSnapshot target = storage.readSnapshot(catalogs::apply);
    List<Descriptor> objects = selectObjects(target).objects();
    return new RestoredPlacement(saved.snapshot(), target, objects, scope.isAll())
        .allocateShadowIds(storage, Renumbering.storageIdsOf(objects));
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

  /// The loaded keys, as {@link #inspect} has found them.
  public static final class Loaded {
    private final Map<Integer, Integer> storageIds;
    private final Storage storage;
    private final int clusterVersion;
    private final @Nullable OidReferences references;
    private final List<OidRows> oidRows = new ArrayList<>();

    /// @param references null if no OID changes
    private Loaded(
        Map<Integer, Integer> storageIds, Storage storage, @Nullable OidReferences references) {
      this.storage = storage;
      this.clusterVersion = storage.clusterVersion();
      this.storageIds = storageIds;
      this.references = references;
    }
  }

  /// Finds the loaded rows that hold OIDs which the restore changes. It reads every table that has
  /// a column of an OID alias type.
  ///
  /// @param storageIds the result of {@link #begin}
  /// @throws SqlError if an OID cannot keep its meaning
  public Loaded inspect(Storage storage, Map<Integer, Integer> storageIds) {
    CatalogSnapshot target = storage.readSnapshot(catalogs::apply);
    if (scope.isAll() || isFinished(target, storageIds)) {
      return new Loaded(storageIds, storage, null);
    }
    SelectedObjects selected = selectLoaded(target, storageIds);
    CatalogSnapshot backup = saved.snapshot();
    var references = new OidReferences(backup, target, selected.objects(), selected.existingIds());
    Loaded loaded = new Loaded(storageIds, storage, references);
    loaded.oidRows.addAll(
        OidRows.findAll(
            storage, backup, selected.objects(), storageIds, references, OID_REMEDY, () -> {}));
    return loaded;
  }

  private static boolean isFinished(CatalogSnapshot catalog, Map<Integer, Integer> storageIds) {
    return storageIds.values().stream().anyMatch(number -> references(catalog, number));
  }

  private SelectedObjects selectLoaded(CatalogSnapshot target, Map<Integer, Integer> storageIds) {
    SelectedObjects selected = selectObjects(target);
    if (!storageIds.keySet().equals(Renumbering.storageIdsOf(selected.objects()))) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "the cluster's types or sequences have changed since the restore began: run it "
              + "again");
    }
    return selected;
  }

  /// Writes the catalog entries that reference the loaded keys. Idempotent.
  ///
  /// @param transaction the transaction that changes the catalog; see
  ///   `DistributedSqlEngine.changeCatalog`
  /// @return the ids of the restored tables; empty if an earlier call succeeded but its response
  ///   was lost
  /// @throws SqlError if the tables can no longer be restored into the cluster
  public List<Integer> finish(LockingAccess transaction, Loaded loaded) {
    Map<Integer, Integer> storageIds = loaded.storageIds;
    CatalogSnapshot current = catalogs.apply(transaction);
    if (isFinished(current, storageIds)) {
      return List.of();
    }
    SelectedObjects selected = selectLoaded(current, storageIds);
    if (!StorageIdAllocator.publishAll(transaction, storageIds.values())) {
      throw timedOut();
    }
    var placement =
        new RestoredPlacement(saved.snapshot(), current, selected.objects(), scope.isAll());
    placement.requireCurrent(storageIds);
    OidReferences references = loaded.references;
    if (scope.isAll() || (references != null && references.hasDangling())) {
      saved.takeIds(transaction);
    }
    Map<Integer, Integer> ids = ids(transaction, selected);
    if (references != null) {
      ids.putAll(references.existingIn(current, selected.existingIds()));
    }
    ids.putAll(placement.tablespaceIds());
    Renumbering renumbering = new Renumbering(ids, storageIds);
    List<Descriptor> objects = Lists.map(placement.located(storageIds), renumbering::of);
    int implied = SchemaDescriptor.PUBLIC.id();
    boolean dropped = scope.isAll() && saved.snapshot().find(implied) == null;
    CatalogEdit edit = new CatalogEdit(current);
    edit.replace(objects, dropped ? List.of(implied) : List.of());
    if (!scope.database().isEmpty()) {
      edit.replace(
          RestoredDatabase.ofBackup(saved.snapshot(), scope, current)
              .grantees(current, renumbering),
          List.of());
    } else if (!scope.isAll()) {
      new RestoredOwners(saved.snapshot(), current, selected.objects()).record(edit, renumbering);
      var calls = new RestoredCalls(saved.snapshot(), edit.snapshot(), renumbering);
      for (Descriptor object : selected.objects()) {
        if (!StoredTexts.of(object).isEmpty()) {
          calls.requireSame(object.id());
        }
      }
      CatalogSnapshot named = edit.snapshot().whole();
      edit.replace(
          Lists.map(
              objects,
              each -> TextResolver.resolved(Objects.requireNonNull(named.find(each.id())), named)),
          List.of());
    }
    loaded.oidRows.forEach(rows -> rows.rewrite(transaction, edit.snapshot(), renumbering));
    List<Integer> tables =
        objects.stream().filter(TableDescriptor.class::isInstance).map(Descriptor::id).toList();
    StorageMeter.requireRoomForGained(loaded.storage, current, edit.snapshot(), tables);
    edit.write(transaction, loaded.clusterVersion, _ -> false);
    return tables;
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
      RestoredDatabase database = RestoredDatabase.ofBackup(backup, scope, target);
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
    CatalogSnapshot resolved = RestoredTexts.withIds(backup);
    CatalogSnapshot cluster = RestoredTexts.withNames(RestoredTexts.withIds(target));
    if (scope.newName().isEmpty()) {
      return new TableSelection(RestoredTexts.withNames(resolved), tables, cluster);
    }
    var renamed =
        new RenamedTable(
            resolved, TableSelection.find(resolved, tables.getFirst()), scope.newName());
    return new TableSelection(
        RestoredTexts.withNames(renamed.catalog()), List.of(renamed.qualifiedName()), cluster);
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

  /// Returns the new object ids. A whole catalog keeps its ids.
  private Map<Integer, Integer> ids(LockingAccess transaction, SelectedObjects selected) {
    Map<Integer, Integer> ids = new HashMap<>(selected.existingIds());
    if (!scope.isAll()) {
      ids.putAll(Renumbering.allocateIds(transaction, selected.objects()));
    }
    return ids;
  }
}
