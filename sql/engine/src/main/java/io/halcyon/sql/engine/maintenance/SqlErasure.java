package io.halcyon.sql.engine.maintenance;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.Tablespaces;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.catalog.store.ErasureFloor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.catalog.store.StatisticsStore;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.catalog.store.StorageIdAllocator.UnreferencedStorage;
import io.halcyon.sql.catalog.store.SubscriptionStore;
import io.halcyon.sql.encoding.DroppedFields;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.MissingValues;
import io.halcyon.sql.encoding.RowCodec;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.schemachange.DatabaseCopy;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.scan.MovedRows;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The SQL part of one erasure: deletes the copies of deleted data that the store still considers
/// live (docs/internals/erasure.md). Owned by one thread; calls block.
public final class SqlErasure {
  private static final int PAGE_ROWS = 200;

  /// Retries an idempotent step that fails, or aborts the erasure.
  public interface Retry {
    <R> R call(Supplier<R> step);

    default void run(Runnable step) {
      var _ =
          call(() -> {
            step.run();
            return true;
          });
    }
  }

  /// The steps that need a session. Each does nothing if its table is gone.
  public interface Ddl {
    /// Refreshes a materialized view, unless it is unpopulated.
    void refresh(int id);

    /// Compares a populated materialized view with its query, and changes nothing.
    ///
    /// @return why it may hold deleted data; empty if a refresh would leave its rows as they are
    Optional<String> staleness(int id);

    /// Trains a table's vector indexes on its current rows.
    void retrain(int id);

    /// Removes the missing values that no row uses. Every row that is written has fields for them.
    ///
    /// @param scanned the table whose rows `values` has seen
    /// @return false if the table has got other storage since
    boolean removeUnused(MissingValues values, TableDescriptor scanned);
  }

  private final CatalogCache catalogs;
  private final StatisticsCache statistics;
  private final AnalyzeRunner analyzer;
  private final BackgroundMaintenance maintenance;
  private final Ddl ddl;
  private final Storage storage;
  private final Retry retry;
  private final Set<Integer> shadowIds;
  private final Set<Integer> finishedDatabases = new HashSet<>();
  private List<UnreferencedStorage> dropped = List.of();
  private boolean hasStripped;
  private ViewChoices views = ViewChoices.NONE;
  private final SortedMap<String, String> staleViews = new TreeMap<>();

  public SqlErasure(
      Storage storage,
      CatalogCache catalogs,
      StatisticsCache statistics,
      AnalyzeRunner analyzer,
      BackgroundMaintenance maintenance,
      Ddl ddl,
      Retry retry) {
    this.catalogs = catalogs;
    this.statistics = statistics;
    this.analyzer = analyzer;
    this.maintenance = maintenance;
    this.ddl = ddl;
    this.storage = storage;
    this.retry = retry;
    this.shadowIds = new HashSet<>(retry.call(this::currentShadowIds));
  }

  private Set<Integer> currentShadowIds() {
    return storage.readSnapshot(StorageIdAllocator::listUnreferenced).stream()
        .filter(UnreferencedStorage::shadow)
        .map(UnreferencedStorage::storageId)
        .collect(Collectors.toSet());
  }

  /// Returns whether a load or schema change from before the erasure has uncommitted storage. After
  /// {@link #deleteCopies}, also one that may have copied dropped values.
  public boolean hasEarlierShadowStorage() {
    if (shadowIds.isEmpty()) {
      return false;
    }
    var _ = maintenance.removeUnused();
    return !Collections.disjoint(shadowIds, currentShadowIds());
  }

  /// Sets what {@link #deleteCopies} does with materialized views. By default it changes none.
  ///
  /// @throws HalcyonException with `Invalid` if a view to keep does not exist
  public void choose(ViewChoices choices) {
    List<String> unmatched =
        choices.kept().isEmpty() ? List.of() : choices.unmatched(retry.call(catalogs::current));
    if (!unmatched.isEmpty()) {
      throw new HalcyonException(
          new Failure.Invalid("no materialized view matches " + String.join(", ", unmatched)));
    }
    views = choices;
  }

  /// Returns the materialized views that may hold deleted data, and were chosen neither to be
  /// refreshed nor to be kept. Each is a name with a reason.
  public List<String> staleViews() {
    return staleViews.entrySet().stream()
        .map(view -> "%s (%s)".formatted(view.getKey(), view.getValue()))
        .toList();
  }

  /// Deletes or replaces derived data in ordinary transactions, and records the dropped tables and
  /// indexes.
  public void deleteCopies(long requestedAt) {
    for (List<Integer> left = unfinishedDatabases();
        !left.isEmpty();
        left = unfinishedDatabases()) {
      stripDroppedValues();
      rebuildDerivedTables();
      replaceAllStatistics(requestedAt);
      finishedDatabases.addAll(left);
      outdateDatabaseCopies();
    }
    eraseRecords();
    recordDropped();
  }

  private List<Integer> unfinishedDatabases() {
    return retry.call(catalogs::current).databases().stream()
        .map(Descriptor::id)
        .filter(id -> !finishedDatabases.contains(id))
        .toList();
  }

  private boolean isFinished(@Nullable Descriptor object, CatalogSnapshot catalog) {
    return object != null && finishedDatabases.contains(catalog.databaseOf(object));
  }

  /// A database copy may have read what the erasure has removed since. One that has committed is an
  /// unfinished database. One that is running starts over, and abandons its shadow storage.
  private void outdateDatabaseCopies() {
    change(transaction -> ErasureFloor.DATABASE_COPIES.raise(transaction, catalogs.now()));
    if (!retry
        .call(() -> storage.readSnapshot(now -> JobStore.unfinished(now, DatabaseCopy.KIND)))
        .isEmpty()) {
      shadowIds.addAll(retry.call(this::currentShadowIds));
    }
  }

  private void replaceAllStatistics(long requestedAt) {
    change(transaction -> ErasureFloor.STATISTICS.raise(transaction, requestedAt));
    retry.run(statistics::read);
    Set<Long> analyzed = new HashSet<>(statistics.all().keySet());
    // A restored pinned table has values in its statistics even before it has been analyzed.
    CatalogSnapshot catalog = retry.call(catalogs::current);
    Tablespaces tablespaces = catalog.tablespaces();
    tablespaces
        .all()
        .forEach(each ->
            tablespaces.tablesIn(each.group()).forEach(table -> analyzed.add((long) table.id())));
    for (long table : analyzed) {
      if (!isFinished(catalog.find((int) table), catalog)) {
        retry.run(() -> replaceStatistics((int) table));
      }
    }
  }

  private void eraseRecords() {
    for (Job job : retry.call(() -> storage.readSnapshot(JobStore::jobs))) {
      if (job.state() == Job.State.FAILED) {
        change(transaction -> JobStore.eraseError(transaction, job));
      }
    }
    for (Descriptor each : retry.call(catalogs::current).ofKind(SubscriptionDescriptor.class)) {
      change(transaction -> SubscriptionStore.eraseError(transaction, each.id()));
    }
    eraseMovedRows(0);
    retry.call(catalogs::current).tablespaces().all().forEach(each -> eraseMovedRows(each.group()));
    forEachPage(
        KeyRange.of(CatalogIndex.NOTIFICATIONS.key().toBytes()),
        page -> change(transaction -> page.keys().forEach(transaction::delete)));
  }

  /// Materialized views, centroids and missing values are copies of what rows once held.
  private void rebuildDerivedTables() {
    CatalogSnapshot catalog = retry.call(catalogs::current);
    Map<Integer, Boolean> visited = new HashMap<>();
    for (Descriptor each : catalog.all()) {
      if (each instanceof TableDescriptor table && !isFinished(table, catalog)) {
        var _ = remainsStale(table.id(), catalog, visited);
        if (!table.partitioned() && Lists.any(table.indexes(), index -> index.vector() != null)) {
          retry.run(() -> ddl.retrain(table.id()));
        }
        if (new MissingValues(table).anyUnused()) {
          removeUnusedMissingValues(table.id());
        }
      }
    }
  }

  /// Refreshes or compares a view, after its sources. One that reads a stale view is stale too,
  /// because it agrees with its query only until that view is refreshed.
  private boolean remainsStale(int id, CatalogSnapshot catalog, Map<Integer, Boolean> visited) {
    if (!(catalog.find(id) instanceof Relation view) || view.query() == null) {
      return false;
    }
    Boolean known = visited.putIfAbsent(id, false);
    if (known != null) {
      return known;
    }
    boolean stale = false;
    for (int source : view.uses()) {
      stale |= remainsStale(source, catalog, visited);
    }
    if (view instanceof TableDescriptor stored) {
      stale = remainsStale(stored, ViewChoices.name(stored, catalog), stale);
    }
    visited.put(id, stale);
    return stale;
  }

  private boolean remainsStale(TableDescriptor view, String name, boolean readsStale) {
    if (views.keeps(name) || !Objects.requireNonNull(view.materialized()).populated()) {
      return false;
    }
    if (views.refreshes(name)) {
      retry.run(() -> ddl.refresh(view.id()));
      return readsStale;
    }
    Optional<String> reason =
        readsStale
            ? Optional.of("it reads another of these")
            : retry.call(() -> ddl.staleness(view.id()));
    reason.ifPresent(text -> staleViews.put(name, text));
    return reason.isPresent();
  }

  private void removeUnusedMissingValues(int id) {
    while (retry.call(catalogs::current).find(id) instanceof TableDescriptor table) {
      var values = new MissingValues(table);
      if (!table.partitioned()) {
        var codec = new RowCodec(table, new Object[table.columns().size()]);
        forEachPage(
            new EntryLayout(table, table.primary(), codec).all(),
            page -> page.values().forEach(values::add));
      }
      if (!values.anyUnused() || retry.call(() -> ddl.removeUnused(values, table))) {
        return;
      }
    }
  }

  /// Records the dropped tables and indexes for {@link #removeDropped}.
  public void recordDropped() {
    dropped =
        Lists.filter(
            retry.call(() -> storage.readSnapshot(StorageIdAllocator::listUnreferenced)),
            unused -> !unused.shadow());
  }

  private void eraseMovedRows(int group) {
    forEachPage(
        MovedRows.all(group),
        page -> change(transaction -> MovedRows.erase(transaction, page.keys())));
  }

  /// A table's move copies dropped values too. One that has committed meanwhile may have missed
  /// their removal, and one that is running may still have them.
  private void stripDroppedValues() {
    CatalogSnapshot catalog = retry.call(catalogs::current);
    for (Collection<Descriptor> left = catalog.all(); !left.isEmpty(); ) {
      for (Descriptor each : left) {
        if (each instanceof TableDescriptor table
            && !table.partitioned()
            && !isFinished(table, catalog)) {
          stripDroppedValues(new DroppedFields(table, catalog));
        }
      }
      if (hasStripped) {
        shadowIds.addAll(retry.call(this::currentShadowIds));
      }
      CatalogSnapshot earlier = catalog;
      catalog = retry.call(catalogs::current);
      left =
          Lists.filter(
              catalog.all(),
              each ->
                  each instanceof TableDescriptor table
                      && earlier.find(table.id()) instanceof TableDescriptor old
                      && table.isMoveOf(old));
    }
  }

  private void stripDroppedValues(DroppedFields fields) {
    for (EntryLayout index : fields.affectedIndexes()) {
      var remover = new DroppedValueRemover(fields, index);
      forEachPage(
          index.all(),
          page ->
              remover
                  .batches(page)
                  .forEach(keys -> {
                    hasStripped = true;
                    change(transaction -> remover.strip(transaction, keys));
                  }));
    }
  }

  /// `ANALYZE` leaves the statistics of dropped columns and tables, so those are removed after it.
  private void replaceStatistics(int id) {
    analyzer.run(id);
    if (!statistics.has(id)) {
      return;
    }
    CatalogSnapshot catalog = catalogs.current();
    Descriptor table = catalog.find(id);
    if (table instanceof TableDescriptor existing
        && !new DroppedFields(existing, catalog).hasDroppedColumns()) {
      return;
    }
    storage.update(transaction -> {
      StatisticsStore.logChange(transaction, List.of((long) id));
      if (table instanceof TableDescriptor existing) {
        StatisticsStore.removeOfDroppedColumns(transaction, existing);
      } else {
        StatisticsStore.remove(transaction, id);
      }
    });
  }

  /// Removes the dropped tables and indexes that {@link #deleteCopies} found.
  ///
  /// @param horizon a timestamp after that call, below which all shards reject reads
  public void removeDropped(long horizon) {
    for (UnreferencedStorage unused : dropped) {
      retry.run(() -> storage.drop(unused.start(), unused.end(), horizon - 1));
      change(transaction -> StorageIdAllocator.recordRemoved(transaction, unused));
    }
  }

  /// Reads each page in a separate snapshot, so that no old versions are retained.
  private void forEachPage(KeyRange range, Consumer<ScanPage> work) {
    for (KeyRange rest = range; rest != null; ) {
      var request = new ScanRequest(rest.start(), rest.toBefore(), null, PAGE_ROWS, false);
      ScanPage page =
          retry.call(() -> storage.readSnapshot(transaction -> transaction.scan(request)));
      if (!page.keys().isEmpty()) {
        work.accept(page);
      }
      rest = page.more() ? rest.behind(page.keys().getLast(), false) : null;
    }
  }

  private void change(Consumer<StorageTransaction> work) {
    retry.run(() -> storage.update(work));
  }
}
