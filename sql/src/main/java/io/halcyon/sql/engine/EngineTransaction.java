package io.halcyon.sql.engine;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.CatalogEdit;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogStore;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.LeaseStore;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.StorageNumbers;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.session.SessionContext;
import io.halcyon.sql.statistics.KnownStatistics;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.StorageTransaction.LockStrength;
import io.halcyon.sql.storage.StorageTransaction.LockWait;
import io.halcyon.sql.system.SystemTables;
import io.halcyon.sql.table.Changes;
import io.halcyon.sql.table.StoredTables;
import io.halcyon.sql.table.TableLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A session's transaction: the storage's, and the catalog as it sees and changes it. Owned by the
/// session's thread.
public final class EngineTransaction {
  private final StorageTransaction storage;
  private final @Nullable LeasedTransaction leased;
  private final PhysicalClock clock;
  private final long begunNanos;
  private TransactionMode mode;
  private final LayoutCache committed;
  private final TemporaryTables temporary;
  private final CatalogEdit edit;
  private final StoredTables tables;
  private final Changes changes;
  private final List<Integer> drafts = new ArrayList<>();
  private final long bytesMax;
  private LayoutCache layouts;

  /// @param bytesMax what one statement may keep in memory
  EngineTransaction(
      StorageTransaction storage,
      TransactionMode mode,
      LayoutCache committed,
      TemporaryTables temporary,
      KnownStatistics statistics,
      PhysicalClock clock,
      long bytesMax) {
    this.bytesMax = bytesMax;
    this.clock = clock;
    this.begunNanos = clock.monotonicNanos();
    this.storage = storage;
    this.leased = storage instanceof LeasedTransaction held ? held : null;
    this.mode = mode;
    this.committed = committed;
    this.temporary = temporary;
    this.edit = new CatalogEdit(committed.snapshot());
    this.layouts = committed;
    this.tables = new StoredTables(storage, this::layout, statistics, this::mayLock);
    this.changes =
        new Changes(
            storage,
            this::snapshot,
            this::layout,
            tables,
            mode.isolation() == TransactionMode.Isolation.SERIALIZABLE);
  }

  private void mayLock(LockStrength strength) {
    WriteAccess.require(mode(), "SELECT FOR " + strength);
  }

  public StorageTransaction storage() {
    return storage;
  }

  /// Returns the session's temporary tables.
  public TemporaryTables temporary() {
    return temporary;
  }

  TransactionMode mode() {
    return mode;
  }

  /// Says whether anything more may be written; what has been is committed in any case.
  void readOnly(boolean readOnly) {
    mode = mode.withReadOnly(readOnly);
  }

  void savepoint(String name) {
    storage.savepoint(name);
    edit.savepoint(name);
    changes.savepoint(name);
  }

  void rollbackTo(String name) {
    storage.rollbackTo(name);
    edit.rollbackTo(name);
    changes.rollbackTo(name);
    catalogChanged();
  }

  void release(String name) {
    storage.release(name);
    edit.release(name);
    changes.release(name);
  }

  /// A statement begins. If it has a snapshot of its own, the catalog must be the same there as in
  /// the transaction's first: a lease promises that, or the version tells.
  void statementBegins() {
    if (readsAnew()) {
      storage.newSnapshot();
      boolean promised = leased != null && leased.held();
      if (!promised && CatalogStore.version(storage) != committed.snapshot().version()) {
        throw CatalogStore.changedMeanwhile();
      }
    }
  }

  /// Returns whether each statement has a snapshot of its own.
  boolean readsAnew() {
    return mode.isolation() == TransactionMode.Isolation.READ_COMMITTED
        && mode.asOfMicros() == null;
  }

  long bytesMax() {
    return bytesMax;
  }

  /// Says whether it is one statement's, and whether that has lost before.
  void ofOneStatement(boolean one, boolean again) {

    // A statement that is a transaction by itself is run again by the session if it loses: then it
    // takes its turn, or it might lose for as long as others want the same rows.
    tables.lockNamed(!one || again);
    tables.lockFound(again || (!one && readsAnew()));
  }

  /// The catalog leads to a number now that was drafted for this transaction.
  void leadsTo(int draft) {
    drafts.add(draft);
  }

  /// Returns whether a table has had no rows before this transaction, and none so far.
  boolean isFresh(TableDescriptor table) {
    boolean known =
        committed.snapshot().find(table.id()) instanceof TableDescriptor before
            && before.storage() == table.storage();
    return !known && !changes.touched().contains(table.id());
  }

  /// Writes the changed catalog, and that it leads to what was drafted.
  void writeCatalog() {
    for (int draft : drafts) {
      if (edit.snapshot().leadsTo(draft)) {
        StorageNumbers.publish(storage, draft);
      }
    }
    edit.write(storage);
  }

  /// Returns how long ago it began.
  Duration age() {
    return Duration.ofNanos(clock.monotonicNanos() - begunNanos);
  }

  /// Makes sure that the catalog is still as this transaction sees it, if it is so by a lease only.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001, if it has changed
  void confirm() {
    if (leased != null) {
      leased.confirm();
    }
  }

  /// As {@link #confirm}, unless something was read that would have shown it.
  void confirmUnlessRead() {
    if (leased != null && leased.unconfirmed()) {
      leased.confirm();
    }
  }

  /// Waits, before the commit, for changes of the schema of tables that were written to, unless a
  /// lease keeps these away.
  void passGates() {
    if (leased != null && leased.held()) {
      return;
    }
    List<byte[]> gates =
        changes.touched().stream()
            .filter(id -> !SchemaDescriptor.isTemporary(snapshot().find(id)))
            .map(LeaseStore::gate)
            .toList();
    if (!gates.isEmpty()) {
      storage.lock(gates, LockStrength.SHARE, LockWait.WAIT);
    }
  }

  /// Returns the catalog for those who look at nothing else.
  CatalogSnapshot confirmedSnapshot() {
    confirmUnlessRead();
    return snapshot();
  }

  /// A change of the schema begins: it goes by the version itself, and what it reads must stay so,
  /// also under weaker isolation.
  void changesSchema() {
    confirm();
    storage.validateReads();
  }

  /// Returns the catalog as it is changed here. After a change, call {@link #catalogChanged}.
  public CatalogEdit edit() {
    return edit;
  }

  public CatalogSnapshot snapshot() {
    return edit.snapshot();
  }

  public CatalogView view(SessionContext context) {
    return new CatalogView(edit.snapshot(), context.searchPath(), SystemTables.byName());
  }

  public TableLayout layout(long id) {
    return layouts.layout(id);
  }

  public StoredTables tables() {
    return tables;
  }

  public Changes changes() {
    return changes;
  }

  /// The catalog was changed: layouts are made anew.
  public void catalogChanged() {
    layouts = edit.snapshot() == committed.snapshot() ? committed : committed.over(edit.snapshot());
  }
}
