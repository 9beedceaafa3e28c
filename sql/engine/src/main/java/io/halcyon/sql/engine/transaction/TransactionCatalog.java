package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.ObjectIds;
import io.halcyon.sql.catalog.store.SpareObjectIds;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.TableLayout;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The catalog as one transaction sees it: a committed version, the session's temporary objects,
/// and the transaction's own edits. Decides when the transaction moves to a later version. Owned by
/// the session's thread.
public final class TransactionCatalog {
  private final SchemaBoundTransaction storage;
  private final TemporaryTables temporary;
  private final CatalogCache catalogs;
  private final Consumer<CatalogSnapshot> onRebase;
  private final Runnable beforeSwitch;
  private final CatalogEdit edit;
  private final SpareObjectIds spareIds;
  // Null unless the transaction reads the past.
  private final @Nullable PastCatalog past;
  // The committed catalog; the next field adds the temporary objects, and the third the edits.
  private CatalogSnapshot stored;
  private LayoutCache committed;
  private LayoutCache layouts;
  private @Nullable ObjectIds ids;
  private boolean ddlStarted;
  private int ddlStatements;

  /// @param beforeSwitch runs before the transaction leaves a catalog for a later one
  /// @param onRebase receives the previous catalog when the edits have moved to a later version
  TransactionCatalog(
      SchemaBoundTransaction storage,
      TransactionMode mode,
      TemporaryTables temporary,
      TransactionResources resources,
      Runnable beforeSwitch,
      Consumer<CatalogSnapshot> onRebase) {
    this.beforeSwitch = beforeSwitch;
    this.storage = storage;
    this.temporary = temporary;
    this.catalogs = resources.catalogs();
    this.onRebase = onRebase;
    this.past = mode.readAt() == null ? null : new PastCatalog(catalogs);
    this.stored = storage.latest().snapshot();
    this.committed = temporary.overlay(storage.latest());
    this.layouts = committed;
    this.edit = new CatalogEdit(committed.snapshot(), storage.dependencies().roles());
    this.spareIds = resources.spareIds();
  }

  /// Returns the committed catalog that the edits are based on, without temporary objects.
  CatalogSnapshot stored() {
    return stored;
  }

  /// Like {@link #stored}, with the temporary objects.
  CatalogSnapshot committed() {
    return committed.snapshot();
  }

  /// Like {@link #committed}, with the edits.
  CatalogSnapshot snapshot() {
    return past == null ? edit.snapshot() : past.link(edit.snapshot());
  }

  /// Like {@link #snapshot}, but recent for the objects in other databases too, which a lease does
  /// not cover. It is for reports, and not for binding.
  CatalogSnapshot recentSnapshot() {
    CatalogSnapshot newest = storage.newestEquivalent();
    if (newest.version() == stored.version()
        || !isLatest()
        || edit.snapshot() != committed.snapshot()) {
      return snapshot();
    }
    List<Descriptor> own = committed.snapshot().temporary();
    return own.isEmpty() ? newest : newest.with(own, List.of());
  }

  CatalogEdit edit() {
    return edit;
  }

  ObjectIds ids() {
    if (ids == null) {
      ids = spareIds.take(stored.version());
    }
    return ids;
  }

  /// Leaves the unused object ids to the next statement of any transaction.
  public void releaseIds() {
    if (ids != null) {
      spareIds.keep(ids, stored.version());
      ids = null;
    }
  }

  /// Records that the edits have been committed.
  void onCommitted() {
    releaseIds();
    spareIds.onCommitted(stored.version());
  }

  TableLayout layout(long id) {
    return layouts.layout(id);
  }

  /// Registers a table as read, and returns its layout.
  TableLayout layoutForRead(long id) {
    if (!storage.statementStack().readsBeforeCatalogChanges()) {
      register((int) id, false);
    }
    return layout(id);
  }

  /// Registers a table as possibly written, and returns its layout. A cached table counts as
  /// written only with {@link #registerWrite}, because every write by another transaction changes
  /// its version.
  TableLayout layoutForWrite(long id) {
    TableLayout layout = layout(id);
    register((int) id, !layout.table().cached());
    return layout;
  }

  void registerWrite(int table) {
    register(table, true);
  }

  private void register(int table, boolean writes) {
    storage
        .dependencies()
        .register(table, writes, committed.snapshot(), storage.latest().snapshot());
  }

  /// Makes the layouts follow the edits.
  void onEdited() {
    layouts =
        edit.snapshot() == committed.snapshot() ? committed : committed.editedAs(edit.snapshot());
  }

  /// In a transaction that reads the past, reads the current privileges and policies.
  void refreshPresent() {
    if (past != null) {
      past.refresh();
    }
  }

  boolean hasBegunDdl() {
    return ddlStarted;
  }

  /// Switches to the latest known catalog, and returns whether it differs from the previous one.
  /// Must not be called during a DDL statement, whose checks compare the catalogs before and after.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if the transaction's own DDL conflicts with that
  ///   catalog
  public boolean switchToLatest() {
    if (isLatest()) {
      return false;
    }
    beforeSwitch.run();
    LayoutCache latest = temporary.overlay(storage.latest());
    CatalogSnapshot previous = snapshot();
    edit.rebase(latest.snapshot());
    onRebase.accept(previous);
    if (ids != null) {
      ids.discardPreallocated();
    }
    stored = storage.latest().snapshot();
    committed = latest;
    onEdited();
    return true;
  }

  public boolean isLatest() {
    return storage.latest().snapshot().version() == committed.snapshot().version();
  }

  /// Returns whether the catalog is still current in another snapshot, which has read something.
  public boolean isCurrentIn(StorageReads other) {
    return storage.isLeasedAt(stored, other.readTimestamp())
        || CatalogStore.version(other) == stored.version();
  }

  /// Switches to the cluster's newest catalog if possible. Returns whether the catalog changed.
  public boolean refresh() {
    if (past != null || storage.statementStack().isSnapshotPinned()) {
      return false;
    }
    CatalogSnapshot current = catalogs.current();
    if (current.version() == stored.version() || storage.holdsLeaseAgreeingWith(current)) {
      return false;
    }
    advanceSnapshot();
    return switchToLatest();
  }

  /// Advances the snapshot to the present, as far as the isolation level allows.
  public void advanceSnapshot() {
    storage.cachedReads().advance(catalogs.now());
    storage.rereadCatalogVersion();
  }

  /// After a wait for exclusive locks, advances the snapshot past the commits that it waited for.
  void catchUp() {
    advanceSnapshot();
    if (!ddlStarted) {
      var _ = switchToLatest();
    } else if (!isLatest()) {
      edit.requireIndependentOf(temporary.overlay(storage.latest()).snapshot());
    }
  }

  /// Starts DDL. The transaction gives up its catalog lease, and its reads are validated at commit
  /// at every isolation level.
  public void beginDdl() {
    ddlStatements++;
    beginEdits();
  }

  /// Returns how often {@link #beginDdl} was called.
  int ddlStatements() {
    return ddlStatements;
  }

  /// Like {@link #beginDdl}, for edits that rest on no read of a table. Either may switch from the
  /// lease's catalog to one that differs in other classes.
  public void beginEdits() {
    if (!ddlStarted) {
      boolean unconfirmed = storage.isLeaseUnconfirmed();
      storage.rereadCatalogVersion();
      if (!isLatest() && storage.isBehindOnlyElsewhere(stored)) {
        // DDL on a role or a database looks into other databases.
        var _ = switchToLatest();
      } else if (unconfirmed && !isLatest() && !storage.wasLeasedCatalogCurrent()) {
        throw SchemaConflicts.changedMeanwhile();
      }
      ddlStarted = true;
    }
    var _ = storage.cachedReads().validateReads(true);
  }

  boolean hasCommittedStorage(TableDescriptor table) {
    return committed.snapshot().find(table.id()) instanceof TableDescriptor before
        && before.storage() == table.storage();
  }
}
