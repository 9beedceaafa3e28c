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

/// A session's transaction: the storage's, and the catalog as it sees and changes it. Owned by the
/// session's thread.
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
  // Both are made when first needed, which a query never does.
  private @Nullable Changes changes;
  private @Nullable OwnDrafts drafts;
  private TransactionMode mode;
  private LayoutCache committed;
  private LayoutCache layouts;
  private int rowVersion = RowVersions.NONE;

  /// Whether it has begun to change the schema.
  private boolean changing;

  /// @param patience that of the statement under way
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

  /// Returns the layout of a table that is read.
  private TableLayout used(long id) {
    storage.use((int) id, false, committed.snapshot());
    return layout(id);
  }

  /// Returns the layout of a table that may be written.
  private TableLayout written(long id) {
    storage.use((int) id, true, committed.snapshot());
    return layout(id);
  }

  /// Only a serializable transaction validates its searches, and moves its snapshot up to what it
  /// locks.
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

  /// Returns the storage for what is done beside the transaction.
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

  /// Says whether anything more may be written; what has been is committed in any case.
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

  /// A statement begins: it goes by the newest catalog that is known at its snapshot.
  void statementBegins() {
    if (readsAnew()) {
      storage.newSnapshot();
    }
    if (callers().holdSnapshot()) {
      return;
    }
    if (changing) {
      // Until this one, too, turns out to change the schema.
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

  /// Goes by the last catalog that is known from now on; returns whether that is another one. Not
  /// within a change of the schema, which is judged by comparing catalogs.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001, if its own changes do not go with that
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

  /// Moves the snapshot up to now, as far as the isolation lets it.
  void advance() {
    storage.advance(now());
    storage.catchUp();
  }

  /// Returns a timestamp at which all can be read that was acknowledged before.
  long now() {
    return engine.now();
  }

  /// A statement is about to use tables: changes of their schema wait from now on until the
  /// transaction has ended, and it waits for those under way.
  ///
  /// @param written those of them that it may write to
  /// @return false if one has changed: the transaction goes by another catalog then
  /// @throws io.halcyon.sql.error.SqlError 40001, if it cannot
  boolean claim(Collection<Integer> ids, Collection<Integer> written, boolean nowait) {
    CatalogSnapshot seen = committed.snapshot();
    List<Integer> shared = Lists.filter(ids, id -> isShared(seen, id));
    List<Integer> wanted = new ArrayList<>(shared);
    wanted.addAll(Gates.ofWriters(Lists.filter(shared, written::contains)));
    // Who has closed gates, or will, must not wait at its own, nor at those of one who may be
    // waiting there; nor can one go on by another catalog whose snapshot must stay.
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

  /// As {@link #claim}, for a table and all that its foreign keys reach.
  boolean claimToWrite(TableDescriptor table) {
    Set<Integer> reached = snapshot().reachedFrom(table.id());
    return claim(reached, reached, false);
  }

  Patience patience() {
    return patience.get();
  }

  /// Returns whether others may write to a table meanwhile, and the transaction has not.
  boolean leavesToOthers(int table) {
    return isShared(committed.snapshot(), table)
        && !changes().touched().contains(table)
        && !gates.hasClosed(Gates.ofWriters(List.of(table)));
  }

  /// Waits until no other transaction uses tables, keeps it so, and moves the snapshot up to there.
  ///
  /// @param onlyWriters whether their readers may go on
  /// @param meanwhile is run before each try to keep them away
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

  /// Routers of older releases lock no write gates.
  private List<Integer> writeGates(List<Integer> tables) {
    return engine.storage().level() >= CatalogLevel.INCREMENTAL ? Gates.ofWriters(tables) : tables;
  }

  /// Returns the gates that must be closed for the changes of the catalog to commit.
  private List<Integer> concernedGates() {
    Set<Integer> forReaders = Concerned.forReaders(committed.snapshot(), snapshot());
    Set<Integer> all = Concerned.tables(committed.snapshot(), snapshot());
    List<Integer> wanted = new ArrayList<>(forReaders);
    wanted.addAll(writeGates(Lists.filter(all, table -> !forReaders.contains(table))));
    return wanted;
  }

  /// As {@link #keepOthersAway}, until it has committed; but it waits for a second only, and then
  /// goes on beside the others.
  ///
  /// @param expected how long it may take; soon after that the others are let in again
  void precede(List<Integer> tables, Duration expected) {
    closeGates(tables, true, patience(), () -> {});
    gates.precede(expected);
  }

  /// `LOCK TABLE`: a change of the schema that leaves tables as they are
  /// (docs/internals/catalog-and-ddl.md#metadata-locks). Gates can be lost or given up: then it
  /// loses to whoever has written meanwhile, or those lose who come later.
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
    // It must not wait for itself.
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

  /// Commits, and returns the timestamp.
  ///
  /// @param notAfter the greatest timestamp at which it may write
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
      // The fence may have passed while others had their turn.
      gates.room().keepLeasesAway(age);
    }
    StatisticsStore.removeOfMoved(storage, committed.snapshot(), snapshot())
        .forEach(table -> changes().outdate(table));
    // A lock can be lost; what is validated cannot.
    if (CatalogStore.version(storage) != committed.snapshot().version()) {
      throw SchemaConflicts.changedMeanwhile();
    }
    edit.write(storage, engine.storage().level(), table -> gates.hasClosed(List.of(table)));
    long createdMillis = engine.clock().millis();
    long at = gates.room().commit(storage, notAfter);
    TableCounts.indexesCreated(committed.snapshot(), snapshot(), engine.counters(), createdMillis);
    return at;
  }

  /// After the commit, passes its changes of tablespaces on to the cluster; returns warnings.
  List<SqlError> applyTablespaces() {
    return edit.changed()
        ? new TablespaceRules(engine.storage()).apply(committed.snapshot(), snapshot())
        : List.of();
  }

  /// It would lose all the same, over a key that means nothing to its user.
  private void requireSnapshotOfNewestCatalog() {
    if (mode.isolation() == TransactionMode.Isolation.SNAPSHOT
        && engine.catalog().version() != committed.snapshot().version()) {
      throw SchemaConflicts.changedMeanwhile()
          .withHint(
              "Retry the transaction. Under REPEATABLE READ it conflicts with any concurrent "
                  + "DDL; under SERIALIZABLE or READ COMMITTED only with DDL on the same objects.");
    }
  }

  /// Ends it, without effect unless it has committed.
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

  /// Returns whether each statement has a snapshot of its own.
  boolean readsAnew() {
    return mode.isolation() == TransactionMode.Isolation.READ_COMMITTED && mode.readAt() == null;
  }

  /// Returns what it knows of others; null if any read may tell it more.
  SequenceReserves.@Nullable Knowledge knowledge() {
    return readsAnew()
        ? null
        : new SequenceReserves.Knowledge(storage, storage.readTimestamp(), storage.locks());
  }

  long bytesMax() {
    return engine.config().statementBytesMax();
  }

  /// Says whether it is one statement's, and whether that has lost before.
  void ofOneStatement(boolean one, boolean again) {
    // A statement that is a transaction by itself is run again by the session if it loses: then it
    // takes its turn, or it might lose for as long as others want the same rows.
    changes().ofBlock(!one);
    tables.locks().ofTransaction(!one, readsAnew());
    tables.locks().lockNamed(!one || again);
    tables.locks().lockFound(again || (!one && readsAnew()));
  }

  /// Says that it writes in steps, as functions do. So it locks rows as it comes to them, as a
  /// block does: if it took all at the commit, side by side, it would meet in a cycle those that
  /// have lost before and take them in turn.
  void writesInSteps() {
    tables.locks().lockNamed(true);
    if (readsAnew()) {
      tables.locks().lockFound(true);
    }
  }

  /// Returns the numbers that were drafted for this transaction.
  OwnDrafts drafts() {
    if (drafts == null) {
      drafts = new OwnDrafts(engine);
    }
    return drafts;
  }

  /// Returns whether a table has had no rows before this transaction, and none so far.
  boolean isFresh(TableDescriptor table) {
    boolean known =
        committed.snapshot().find(table.id()) instanceof TableDescriptor before
            && before.storage() == table.storage();
    return !known && !changes().touched().contains(table.id());
  }

  /// Goes by the newest catalog if it can; returns whether that is another one.
  boolean seeNewestCatalog() {
    if (mode.readAt() != null
        || callers().holdSnapshot()
        || engine.catalog().version() == committed.snapshot().version()) {
      return false;
    }
    advance();
    return adopt();
  }

  /// Returns what makes sure that the catalog is as a statement sees it.
  Confirmation confirmation() {
    return confirmation;
  }

  /// Returns the timestamp of the snapshot, which it takes if it has none yet.
  long readTimestamp() {
    confirmation.unlessRead();
    storage.catchUp();
    return storage.readTimestamp();
  }

  /// Returns the catalog for those who look at nothing else.
  CatalogSnapshot confirmedSnapshot() {
    confirmation.unlessRead();
    return snapshot();
  }

  /// A change of the schema begins: it needs no lease, and the rows that it reads must stay so,
  /// also under weaker isolation.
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

  /// Reads, within a change of the schema, what need not stay so unless the isolation says it.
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

  /// Returns what runs a statement's queries, over stored tables and system tables.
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

  /// Returns how many rows of each table it has changed.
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
