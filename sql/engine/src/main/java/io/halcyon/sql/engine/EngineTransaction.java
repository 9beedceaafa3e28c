package io.halcyon.sql.engine;

import static io.halcyon.sql.engine.SchemaBoundTransaction.isShared;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.Tables;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.catalog.CatalogLevel;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.Concerned;
import io.halcyon.sql.catalog.store.ObjectIds;
import io.halcyon.sql.catalog.store.StatisticsStore;
import io.halcyon.sql.catalog.store.TablespaceRules;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.plan.explain.ExecutionProfile;
import io.halcyon.sql.plan.optimizer.PlanCache;
import io.halcyon.sql.privilege.Authority;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.system.SystemTables;
import io.halcyon.sql.table.Changes;
import io.halcyon.sql.table.DdlTransaction;
import io.halcyon.sql.table.Deferrals;
import io.halcyon.sql.table.PartitionRouter;
import io.halcyon.sql.table.StoredTables;
import io.halcyon.sql.table.TableCounts;
import io.halcyon.sql.table.TableLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A session's SQL transaction: a storage transaction, plus the catalog as the transaction sees and
/// edits it. Owned by the session's thread.
final class EngineTransaction implements DdlTransaction {
  private final StoredEngine engine;
  private final SchemaBoundTransaction storage;
  private final Supplier<Patience> patience;
  private final long begunNanos;
  private final TemporaryTables temporary;
  private final CatalogEdit edit;
  private final ObjectIds ids;
  private final StoredTables tables;

  private final OwnGates gates;
  private final Confirmation confirmation;
  // This field and the next are created lazily; a query needs neither.
  private @Nullable Changes changes;
  private @Nullable OwnDrafts drafts;
  private TransactionMode mode;
  private LayoutCache committed;
  private LayoutCache layouts;
  private int rowVersion = RowVersions.NONE;

  /// Whether the transaction has started DDL.
  private boolean changing;

  /// @param patience supplies the current statement's lock timeout
  EngineTransaction(
      StoredEngine engine,
      SchemaBoundTransaction storage,
      TransactionMode mode,
      TemporaryTables temporary,
      Supplier<Patience> patience) {
    this.engine = engine;
    this.storage = storage;
    this.patience = patience;
    this.begunNanos = engine.clock().monotonicNanos();
    this.mode = mode;
    this.temporary = temporary;
    this.committed = temporary.over(storage.latest());
    this.edit = new CatalogEdit(committed.snapshot());
    this.ids = new ObjectIds(engine.storage());

    this.gates = new OwnGates(engine, storage::locking);
    this.confirmation = new Confirmation(storage, this::adopt);
    this.layouts = committed;
    this.tables =
        new StoredTables(
            storage,
            this::used,
            new PartitionRouter(this::snapshot, this::layout),
            engine.statistics(),
            this::mayLock);
    this.tables.searchAside(this::aside);
    this.tables.joinAtShardsIf(() -> engine.storage().level() >= Fragment.JOINS_LEVEL);
  }

  /// Registers a table as read, and returns its layout.
  private TableLayout used(long id) {
    storage.use((int) id, false, committed.snapshot());
    return layout(id);
  }

  /// Registers a table as possibly written, and returns its layout.
  private TableLayout written(long id) {
    storage.use((int) id, true, committed.snapshot());
    return layout(id);
  }

  /// Begins a separate snapshot for a search of a table, or returns null. Only a serializable
  /// transaction needs one, because only it validates its scans and advances its snapshot to the
  /// rows that it locks.
  private @Nullable StorageTransaction aside(long table) {
    boolean alike =
        mode.isolation() == TransactionMode.Isolation.SERIALIZABLE
            && !changing
            && leavesToOthers((int) table);
    return alike ? engine.storage().beginForClient(TransactionMode.LOOK) : null;
  }

  private void mayLock(LockStrength strength) {
    WriteAccess.require(mode(), "SELECT FOR " + strength.words());
  }

  /// See {@link SchemaBoundTransaction#scanned}.
  @Nullable TableDescriptor scanned(byte[] key) {
    return storage.scanned(key);
  }

  @Override
  public StorageTransaction storage() {
    return storage;
  }

  /// Returns the storage, for work outside this transaction.
  Storage beside() {
    return engine.storage();
  }

  @Override
  public TemporaryTables temporary() {
    return temporary;
  }

  Callers callers() {
    return storage.callers();
  }

  TransactionMode mode() {
    return mode;
  }

  /// Sets whether further writes are rejected. Earlier writes are committed in either case.
  void readOnly(boolean readOnly) {
    mode = mode.withReadOnly(readOnly);
  }

  void savepoint(String name) {
    storage.savepoint(name);
    edit.savepoint(name);
    changes().deferrals().savepoint(name);
  }

  void rollbackTo(String name) {
    edit.requireSavepoint(name);
    storage.rollbackTo(name);
    edit.rollbackTo(name);
    changes().deferrals().rollbackTo(name);
    changes().prefetches().rolledBack();
    catalogChanged();
  }

  void release(String name) {
    edit.requireSavepoint(name);
    storage.release(name);
    edit.release(name);
    changes().deferrals().release(name);
  }

  /// Starts a statement, which uses the newest catalog known at its snapshot.
  void statementBegins() {
    if (readsAnew()) {
      storage.newSnapshot();
    }
    if (callers().holdSnapshot()) {
      return;
    }
    if (changing) {
      // Validation stays off unless this statement is DDL too.
      var _ = storage.validateReads(false);
    }
    if (readsAnew()) {
      if (mode.readOnly() && changes().touched().isEmpty()) {
        storage.forgetTables();
      }
      if (!storage.sheltered()) {
        storage.catchUp();
      }
    }
    var _ = adopt();
  }

  /// Switches to the latest known catalog, and returns whether it differs from the previous one.
  /// Must not be called during a DDL statement, whose checks compare the catalogs before and after.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if the transaction's own DDL conflicts with that
  ///   catalog
  boolean adopt() {
    if (goesByLatest()) {
      return false;
    }
    LayoutCache latest = temporary.over(storage.latest());
    edit.rebase(latest.snapshot());
    ids.forget();
    committed = latest;
    catalogChanged();
    return true;
  }

  private boolean goesByLatest() {
    return storage.latest().snapshot().version() == committed.snapshot().version();
  }

  /// Advances the snapshot to the present, as far as the isolation level allows.
  void advance() {
    storage.advance(now());
    storage.catchUp();
  }

  /// Returns a timestamp at which all previously acknowledged writes are visible.
  long now() {
    return engine.now();
  }

  /// Takes shared metadata locks on the tables that a statement is about to use. Waits for DDL in
  /// progress on them; later DDL waits until the transaction ends.
  ///
  /// @param written the subset that the statement may write
  /// @return false if a table has changed, in which case the transaction has switched to a newer
  ///   catalog
  /// @throws io.halcyon.sql.error.SqlError 40001 if it cannot switch
  boolean claim(Collection<Integer> ids, Collection<Integer> written, boolean nowait) {
    CatalogSnapshot seen = committed.snapshot();
    List<Integer> shared = Lists.filter(ids, id -> isShared(seen, id));
    List<Integer> wanted = new ArrayList<>(shared);
    wanted.addAll(Gates.ofWriters(Lists.filter(shared, written::contains)));
    // A transaction that holds or will take exclusive metadata locks must not wait for its own
    // locks, nor for those of a transaction that may be waiting for it. A transaction whose
    // snapshot is pinned cannot switch catalogs.
    if (mode.readOnly()
        || edit.changed()
        || gates.mayBeClosed()
        || callers().holdSnapshot()
        || !storage.claim(wanted, nowait ? patience().withoutWaiting() : patience())) {
      return true;
    }
    CatalogSnapshot newest = engine.catalog();
    for (int id : shared) {
      if (!storage.isUsable(id, written.contains(id), seen, newest)) {
        advance();
        if (seen.sameTable(id, storage.latest().snapshot())) {
          throw SchemaConflicts.changedMeanwhile(seen.table(id));
        }
        return !adopt();
      }
    }
    return true;
  }

  /// Like {@link #claim}, for a table and all tables that its foreign keys reach.
  boolean claimToWrite(TableDescriptor table) {
    Set<Integer> reached = snapshot().reachedFrom(table.id());
    return claim(reached, reached, false);
  }

  Patience patience() {
    return patience.get();
  }

  /// Returns whether other transactions may write to a table concurrently and this one has not
  /// written to it.
  boolean leavesToOthers(int table) {
    return isShared(committed.snapshot(), table)
        && !changes().touched().contains(table)
        && !gates.hasClosed(Gates.ofWriters(List.of(table)));
  }

  /// Takes exclusive metadata locks on tables, waiting until no other transaction uses them, and
  /// then advances the snapshot.
  ///
  /// @param onlyWriters whether readers may continue
  /// @param meanwhile runs before each lock attempt
  void keepOthersAway(Collection<Integer> ids, boolean onlyWriters, Runnable meanwhile) {
    keepOthersAway(ids, onlyWriters, patience(), meanwhile);
  }

  private void keepOthersAway(
      Collection<Integer> ids, boolean onlyWriters, Patience wait, Runnable meanwhile) {
    CatalogSnapshot seen = committed.snapshot();
    // Statements reach a partition through its ancestors, and lock only the table that they name.
    List<Integer> shared =
        ids.stream()
            .filter(id -> isShared(seen, id))
            .flatMap(id -> seen.partitions().withAncestors(seen.table(id)).stream())
            .map(TableDescriptor::id)
            .distinct()
            .toList();
    List<Integer> wanted = onlyWriters ? writeGates(shared) : shared;
    if (!wanted.isEmpty() && !gates.hasClosed(wanted)) {
      closeGates(wanted, storage.hasLocked(), wait, meanwhile);
    }
  }

  /// Routers of older releases do not take the writers' lock.
  private List<Integer> writeGates(List<Integer> tables) {
    return engine.storage().level() >= CatalogLevel.INCREMENTAL ? Gates.ofWriters(tables) : tables;
  }

  /// Returns the metadata locks that must be held exclusively to commit the catalog changes.
  private List<Integer> concernedGates() {
    Set<Integer> forReaders = Concerned.forReaders(committed.snapshot(), snapshot());
    Set<Integer> all = Concerned.tables(committed.snapshot(), snapshot());
    List<Integer> wanted = new ArrayList<>(forReaders);
    wanted.addAll(writeGates(Lists.filter(all, table -> !forReaders.contains(table))));
    return wanted;
  }

  /// Like {@link #keepOthersAway}, holding the locks until the commit. Waits for only a second, and
  /// then proceeds without the locks.
  ///
  /// @param expected the expected duration of the transaction; the locks are released soon after it
  void precede(List<Integer> tables, Duration expected) {
    closeGates(tables, true, patience(), () -> {});
    gates.precede(expected);
  }

  /// Runs `LOCK TABLE` as a schema change that leaves the tables unchanged
  /// (docs/internals/catalog-and-ddl.md#metadata-locks). If the metadata locks are lost or
  /// released, this transaction fails if another has written meanwhile; otherwise the later writers
  /// fail.
  void lock(List<Integer> ids, boolean nowait) {
    keepOthersAway(ids, false, nowait ? patience().withoutWaiting() : patience(), () -> {});
    var _ = adopt();
    changesSchema();
    long since = now();
    for (int id : Lists.filter(ids, each -> isShared(committed.snapshot(), each))) {
      storage.relyOn(written(id).range(), since);
      edit.put(snapshot().table(id).next());
    }
    catalogChanged();
  }

  private void closeGates(List<Integer> tables, boolean once, Patience wait, Runnable meanwhile) {
    // Give up the lease and the shared locks, so that the transaction does not wait for itself.
    storage.catchUp();
    storage.giveUpClaims();
    gates.room().closeGates(tables, once, wait, meanwhile);
    advance();
    if (!changing) {
      var _ = adopt();
    } else if (!goesByLatest()) {
      edit.requireIndependentOf(temporary.over(storage.latest()).snapshot());
    }
  }

  /// Commits, and returns the commit timestamp.
  ///
  /// @param notAfter the highest allowed commit timestamp
  long commit(long notAfter) {
    if (!edit.changed()) {
      if (!gates.precedes()) {
        gates.close();
      }
      return storage.commit(notAfter);
    }
    requireSnapshotOfNewestCatalog();
    var _ = storage.validateReads(true);
    storage.giveUpClaims();
    drafts().publish(edit.snapshot(), storage);
    gates.room().closeGates(concernedGates(), storage.hasLocked(), patience(), () -> {});
    Duration age = Duration.ofNanos(engine.clock().monotonicNanos() - begunNanos);
    gates.room().keepLeasesAway(age);
    if (CatalogStore.lockVersion(storage) != committed.snapshot().version()) {
      advance();
      var _ = adopt();
      // The fence may have expired while other DDL committed.
      gates.room().keepLeasesAway(age);
    }
    StatisticsStore.removeOfMoved(storage, committed.snapshot(), snapshot())
        .forEach(table -> changes().outdate(table));
    // The lock can be lost, so the version is also read with validation.
    if (CatalogStore.version(storage) != committed.snapshot().version()) {
      throw SchemaConflicts.changedMeanwhile();
    }
    edit.write(storage, engine.storage().level(), table -> gates.hasClosed(List.of(table)));
    long createdMillis = engine.clock().millis();
    long at = gates.room().commit(storage, notAfter);
    TableCounts.indexesCreated(committed.snapshot(), snapshot(), engine.counters(), createdMillis);
    return at;
  }

  /// After the commit, applies the transaction's tablespace changes to the cluster. Returns
  /// warnings.
  List<SqlError> applyTablespaces() {
    return edit.changed()
        ? new TablespaceRules(engine.storage()).apply(committed.snapshot(), snapshot())
        : List.of();
  }

  /// Fails early with a clear error. The commit would fail anyway, but on a key that means nothing
  /// to the user.
  private void requireSnapshotOfNewestCatalog() {
    if (mode.isolation() == TransactionMode.Isolation.SNAPSHOT
        && engine.catalog().version() != committed.snapshot().version()) {
      throw SchemaConflicts.changedMeanwhile()
          .withHint(
              "Retry the transaction. Under REPEATABLE READ it conflicts with any concurrent "
                  + "DDL; under SERIALIZABLE or READ COMMITTED only with DDL on the same objects.");
    }
  }

  /// Ends the transaction, rolling it back unless it has committed.
  void end() {
    if (drafts != null) {
      drafts.close();
    }
    if (changes != null) {
      changes.deferrals().close();
    }
    try {
      storage.rollback();
    } finally {
      gates.close();
    }
  }

  /// Returns whether each statement takes a new snapshot (READ COMMITTED).
  boolean readsAnew() {
    return mode.isolation() == TransactionMode.Isolation.READ_COMMITTED && mode.readAt() == null;
  }

  /// Returns what the transaction has observed of other transactions; null if any read may reveal
  /// more.
  SequenceReserves.@Nullable Knowledge knowledge() {
    return readsAnew()
        ? null
        : new SequenceReserves.Knowledge(storage, storage.readTimestamp(), storage.locks());
  }

  long bytesMax() {
    return engine.config().statementBytesMax();
  }

  /// Chooses the locking policy, given whether the transaction is implicit and whether it is a
  /// retry.
  void ofOneStatement(boolean one, boolean again) {
    // The session retries an autocommit statement after a serialization failure. The retry locks
    // its rows; otherwise it could fail for as long as other transactions contend for them.
    changes().ofBlock(!one);
    tables.locks().ofTransaction(!one, readsAnew());
    tables.locks().lockNamed(!one || again);
    tables.locks().lockFound(again || (!one && readsAnew()));
  }

  /// Declares that the transaction writes in several steps, as functions do. It then locks rows as
  /// it reaches them, like an explicit transaction. Locking all rows in parallel at commit could
  /// deadlock with retries, which lock them one after another.
  void writesInSteps() {
    tables.locks().lockNamed(true);
    if (readsAnew()) {
      tables.locks().lockFound(true);
    }
  }

  /// Returns the shadow storage ids allocated for this transaction.
  OwnDrafts drafts() {
    if (drafts == null) {
      drafts = new OwnDrafts(engine);
    }
    return drafts;
  }

  /// Returns whether a table's storage was created by this transaction and has not been written
  /// yet.
  boolean isFresh(TableDescriptor table) {
    boolean known =
        committed.snapshot().find(table.id()) instanceof TableDescriptor before
            && before.storage() == table.storage();
    return !known && !changes().touched().contains(table.id());
  }

  /// Switches to the cluster's newest catalog if possible. Returns whether the catalog changed.
  boolean seeNewestCatalog() {
    if (mode.readAt() != null
        || callers().holdSnapshot()
        || engine.catalog().version() == committed.snapshot().version()) {
      return false;
    }
    advance();
    return adopt();
  }

  /// Returns the check that a statement's catalog is still current.
  Confirmation confirmation() {
    return confirmation;
  }

  /// Returns the snapshot's timestamp, taking the snapshot first if there is none.
  long readTimestamp() {
    confirmation.unlessRead();
    storage.catchUp();
    return storage.readTimestamp();
  }

  /// Returns the catalog, verified to be current, for callers that read nothing else.
  CatalogSnapshot confirmedSnapshot() {
    confirmation.unlessRead();
    return snapshot();
  }

  /// Starts DDL. The transaction gives up its catalog lease, and its reads are validated at commit
  /// at every isolation level.
  void changesSchema() {
    if (!changing) {
      boolean unconfirmed = storage.unconfirmed();
      storage.catchUp();
      if (unconfirmed && !goesByLatest()) {
        throw SchemaConflicts.changedMeanwhile();
      }
      changing = true;
    }
    var _ = storage.validateReads(true);
  }

  /// Within DDL, runs reads that are validated only if the isolation level requires it.
  <R extends @Nullable Object> R byIsolation(Supplier<R> reading) {
    boolean before = storage.validateReads(false);
    try {
      return reading.get();
    } finally {
      var _ = storage.validateReads(before);
    }
  }

  @Override
  public CatalogEdit edit() {
    return edit;
  }

  @Override
  public ObjectIds ids() {
    return ids;
  }

  @Override
  public CatalogSnapshot snapshot() {
    return edit.snapshot();
  }

  @Override
  public CatalogView view(SessionContext context) {
    return new CatalogView(
        edit.snapshot(), Authority.searchPath(edit.snapshot(), context), SystemTables.byName());
  }

  @Override
  public TableLayout layout(long id) {
    return layouts.layout(id);
  }

  /// Returns an executor for a statement's queries over stored tables and system tables.
  Executor executor(
      Tables stored, MemoryBudget budget, PlanCache plans, @Nullable ExecutionProfile profile) {
    return new Executor(new SystemTables(stored, this::confirmedSnapshot), budget, plans, profile);
  }

  @Override
  public StoredTables tables() {
    return tables;
  }

  @Override
  public Changes changes() {
    if (changes == null) {
      changes =
          new Changes(
              storage,
              this::snapshot,
              this::written,
              tables,
              mode.isolation(),
              new Deferrals(() -> engine.memory().statement(() -> false)),
              this::rowVersion);
    }
    return changes;
  }

  private int rowVersion() {
    if (rowVersion == RowVersions.NONE && engine.storage().level() >= CatalogLevel.ROW_VERSIONS) {
      rowVersion = RowVersions.next();
    }
    return rowVersion;
  }

  boolean anyDeferred() {
    return changes != null && changes.anyDeferred();
  }

  /// Returns the number of modified rows by table id.
  Map<Integer, Long> changedRows() {
    return changes == null ? Map.of() : changes.counts();
  }

  @Override
  public void catalogChanged() {
    if (edit.changed()) {
      storage.giveUpClaims();
    }
    layouts =
        edit.snapshot() == committed.snapshot() ? committed : committed.editedAs(edit.snapshot());
  }
}
