package io.halcyon.sql.table.scan;

import io.halcyon.core.command.Command;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessCosts;
import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.AccessPathEnumerator;
import io.halcyon.sql.access.JoinAccess;
import io.halcyon.sql.access.RowLocker;
import io.halcyon.sql.access.Tables;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.catalog.PartitionScheme;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.execute.CallOrder;
import io.halcyon.sql.execute.LockDemand;
import io.halcyon.sql.execute.SkipLockedSearch;
import io.halcyon.sql.fragment.Lookup;
import io.halcyon.sql.index.IndexLayout;
import io.halcyon.sql.index.IndexMatch;
import io.halcyon.sql.index.IndexedTable;
import io.halcyon.sql.index.NearestNeighbours;
import io.halcyon.sql.index.TermScan;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.plan.logical.LockPlan;
import io.halcyon.sql.statistics.KnownStatistics;
import io.halcyon.sql.statistics.TableProfile;
import io.halcyon.sql.storage.ReadsAsOf;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.table.PartitionRouter;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.scan.EntrySource.RangeReadOptions;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.DoublePredicate;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads tables for one transaction, along the access paths that the planner has chosen. It sees
/// all of the transaction's writes, unless it is {@linkplain #asOf a statement's}. Owned by the
/// session's thread.
///
/// DML statements read a relation that has one more column than the table. That last column is the
/// row's stored value.
public final class TableReader implements Tables {

  private final TransactionTables transaction;
  private final LongFunction<TableLayout> layouts;
  private final PartitionRouter router;
  private final KnownStatistics statistics;

  private final DmlLockPolicy locks;
  private final TableCounts counts;
  private final long command;
  private final CallOrder order;

  /// @param layouts returns the layout of a table by its id, in the version that the transaction
  ///   uses
  public TableReader(
      TransactionTables transaction,
      TransactionOptions options,
      LongFunction<TableLayout> layouts,
      PartitionRouter router,
      KnownStatistics statistics) {
    this.router = router;
    this.locks = new DmlLockPolicy(transaction, options);

    this.transaction = transaction;
    this.layouts = layouts;
    this.statistics = statistics;
    this.counts = new TableCounts();
    this.command = Command.LATEST;
    this.order = CallOrder.ANY;
  }

  private TableReader(TableReader latest, long command, CallOrder order) {
    this.router = latest.router;
    this.locks = latest.locks;
    this.transaction = latest.transaction;
    this.layouts = latest.layouts;
    this.statistics = latest.statistics;
    this.counts = latest.counts;
    this.command = command;
    this.order = order;
  }

  /// Returns the reader of a statement, which sees the writes of earlier commands only.
  public TableReader asOf(long statementCommand, CallOrder callOrder) {
    return new TableReader(this, statementCommand, callOrder);
  }

  public DmlLockPolicy locks() {
    return locks;
  }

  public TableCounts counts() {
    return counts;
  }

  public PartitionRouter router() {
    return router;
  }

  @Override
  public boolean readsFreely() {
    return transaction.writesNothing();
  }

  @Override
  public @Nullable BatchSource openJoined(JoinAccess access, EvaluationContext context) {
    // Each table of a search decides for itself which snapshot it is read in.
    return SkipLockedSearch.coversAll(context)
        ? null
        : new JoinFragments(
                seen(transaction.storage(), null),
                layout -> storageOf(layout, null),
                layouts,
                counts,
                context)
            .open(access);
  }

  /// @param lock the lock that the statement requests, if any
  private ScanAccess storageOf(TableLayout layout, @Nullable RowLock lock) {
    return seen(transaction.storageOf(layout.table()), lock);
  }

  private ScanAccess seen(ScanAccess rows, @Nullable RowLock lock) {
    return command == Command.LATEST
        ? rows
        : new ReadsAsOf(rows, command, lock != null && !lock.namedOnly());
  }

  /// Returns where a scan reads. One that locks as it reads needs the transaction itself.
  private ScanAccess readerOf(
      TableLayout layout, @Nullable RowLock lock, EvaluationContext context) {
    SkipLockedSearch.Scope scope = SkipLockedSearch.scopeOf(context);
    if (scope != null && (lock == null ? scope.whole() : lock.deferred() && LockPlan.skips(lock))) {
      Supplier<StorageTransaction> begin = transaction.sideSnapshots(layout.table().id());
      if (begin != null) {
        return scope.search().snapshot(begin);
      }
    }
    return storageOf(layout, lock);
  }

  @Override
  public TableProfile profile(RelationDescriptor relation) {
    return new TableProfile(
        layouts.apply(relation.id()).table(), statistics.of(relation.id()), statistics);
  }

  @Override
  public IndexedTable indexes(RelationDescriptor relation) {
    return layouts.apply(relation.id()).indexed();
  }

  @Override
  public PartitionScheme partitions(TableDescriptor table) {
    return router.trees().scheme(table);
  }

  @Override
  public BatchSource open(TableAccess access, AccessPath path, EvaluationContext context) {
    return open(access, path, PushdownSpec.NONE, context);
  }

  @Override
  public BatchSource openWhile(
      TableAccess access,
      AccessPath path,
      DoublePredicate shouldContinue,
      EvaluationContext context) {
    BatchSource rows = open(access, path, context);
    return switch (rows) {
      case RowSource paged -> paged.onlyWhile(shouldContinue);
      case LookupScan paged -> paged.onlyWhile(shouldContinue);
      default -> rows;
    };
  }

  /// Passes all rows of a table to a consumer.
  public void forEach(int table, EvaluationContext context, Consumer<Batch> consumer) {
    TableLayout layout = layouts.apply(table);
    RowSource.forEach(
        storageOf(layout, null), layout, List.of(layout.rows().all()), context, consumer);
  }

  @Override
  public BatchSource openGrouped(
      TableAccess access, AccessPath path, GroupStates groups, EvaluationContext context) {
    return open(access, path, new PushdownSpec(groups, null), context);
  }

  @Override
  public BatchSource openRanked(
      TableAccess access, AccessPath path, TopN topN, EvaluationContext context) {
    return open(access, path, new PushdownSpec(null, topN), context);
  }

  @Override
  public boolean takes(RowLock lock) {
    return locks.isDeferred(lock);
  }

  @Override
  public boolean locksOnRead(TableAccess access) {
    RowLock lock = Objects.requireNonNull(access.lock());
    if (lock.namedOnly()) {
      return true;
    }
    IndexLayout rows = layouts.apply(access.relation().id()).indexes().getFirst();
    IndexMatch match = rows.match(Comparison.among(access.conditions()));
    boolean several = Lists.any(match.equal(), each -> each.kind() == Comparison.Kind.IN);
    return locks.locksOnRead(lock)
        && match.isUnique()
        && (!several || access.rowsMax() == Long.MAX_VALUE);
  }

  @Override
  public RowLocker locker(TableAccess access, EvaluationContext context) {
    TableLayout layout = layouts.apply(access.relation().id());
    if (layout.table().partitioned()) {
      return new PartitionedRowLocker(this, layout.table(), access, context);
    }
    return rowLocker(layout, access, context);
  }

  private TableRowLocker rowLocker(
      TableLayout layout, TableAccess access, EvaluationContext context) {
    return new TableRowLocker(
        transaction.storage(),
        storageOf(layout, access.lock()),
        layout,
        access.locking(locks.lockAfterRead(access.lock())),
        locks,
        context);
  }

  /// Returns a row source that takes the locks that the access specifies.
  public RowSource lockingSource(
      EntryLayout index, EntrySource entries, TableAccess access, EvaluationContext context) {
    TableAccess taken = access.locking(locks.lockAfterRead(access.lock()));
    TableLayout layout = layouts.apply(access.relation().id());
    RowSource rows =
        new RowSource(storageOf(layout, null), layout, index, entries, taken, context)
            .rowByRowIf(needsRowOrder(access));
    return taken.lock() == null
        ? rows
        : rows.lockedBy(rowLocker(layout, access, context).seeingRowsOnce());
  }

  BatchSource open(
      TableAccess access, AccessPath path, PushdownSpec pushdown, EvaluationContext context) {
    RowLock requestedLock = access.lock();
    if (requestedLock != null && !requestedLock.namedOnly()) {
      transaction.onLockingClause(requestedLock.strength());
    }
    if (access.rowsMax() == 0) {
      return BatchSource.of(new Batch(0, List.of()));
    }
    TableLayout layout = layouts.apply(access.relation().id());
    if (layout.table().partitioned()) {
      return new PartitionedScan(this, layout, access, context.session())
          .open(path, pushdown, context);
    }
    ScanAccess reader = readerOf(layout, requestedLock, context);
    TopN topN = pushdown.topN();
    if (topN != null && layout.indexNumbered(path.index()).index().vector() != null) {
      return new VectorScan(
          reader,
          layout,
          Objects.requireNonNull(NearestNeighbours.of(layout.indexNumbered(path.index()), topN)),
          access,
          context,
          counts.scan(layout, path.index(), false, 1, access),
          () ->
              open(
                  access,
                  AccessPathEnumerator.cheapest(this, access, context.session()),
                  pushdown,
                  context));
    }
    IndexScan scan = IndexScan.of(layout, access, path, context);
    BatchSource rows =
        requestedLock == null || requestedLock.deferred()
            ? openWithoutLocks(reader, scan, pushdown, context)
            : openLocking(reader, scan, requestedLock, pushdown, context);
    return layout.indexed().whileUsable(path.index(), context.session(), rows);
  }

  /// The planner keeps volatile calls out of scans, but not the stable functions that make them.
  private boolean needsRowOrder(TableAccess access) {
    return order.rowByRow() && order.mattersTo(access.conditions());
  }

  /// Opens a scan whose rows are not locked, or only by an operator above it.
  private BatchSource openWithoutLocks(
      ScanAccess reader, IndexScan scan, PushdownSpec pushdown, EvaluationContext context) {
    TableAccess access = scan.access();
    RowLock lock = access.lock();
    boolean byTerms = scan.terms() != null;
    Lookup.Terms search = scan.termSearch(context);
    ScanCounter counter = count(scan);
    EntrySource entries =
        byTerms ? termEntries(reader, scan, search) : rangeEntries(reader, scan, null);
    if (lock != null && scan.isByKeyAlone()) {
      lockFirst(entries, scan, lock, LockDemand.of(context));
    }
    RowSource found =
        new RowSource(
                reader,
                scan.layout(),
                scan.index().entries(),
                entries,
                access.locking(null),
                context)
            .rowByRowIf(needsRowOrder(access))
            .countedBy(counter)
            .withIndexFilter(scan.match());
    if (lock != null && lock.namedOnly()) {
      found.readLongPages();
    }
    RangeQuota quota = lock == null && !byTerms ? scan.quota() : null;
    if (quota != null) {
      found.limitBy(quota);
    }
    long discarded = scan.path().demand().discarded();
    boolean looksUp = lock == null && readsFreely() && scan.needsWholeRanges();
    if (discarded > 0 && !byTerms && !scan.runsAtShards()) {
      found.discardFirst(discarded, looksUp ? OffsetSkipper.leaderOf(reader, scan, context) : null);
    }
    PushdownSpec wanted = scan.isInAnyOrder() && !scan.defersLock() ? pushdown : PushdownSpec.NONE;
    if (scan.runsAtShards() && !(scan.defersLock() && access.rowsMax() < Long.MAX_VALUE)) {
      found = found.withPushdown(wanted);
      if (looksUp && isKnownToBeLong(scan, wanted)) {
        entries.expectLongRanges();
      }
    }
    if (looksUp && access.rowsMax() <= Batch.ROWS) {
      entries.startWithFullPages();
    }
    ShardLookup lookup =
        looksUp && found.suitsLookups() ? LookupScan.lookupOf(reader, scan, search) : null;
    return lookup == null
        ? found
        : new LookupScan(scan, lookup, wanted, entries, found, counter, context);
  }

  /// Opens a scan that locks the rows that it returns.
  private BatchSource openLocking(
      ScanAccess reader,
      IndexScan scan,
      RowLock lock,
      PushdownSpec pushdown,
      EvaluationContext context) {
    boolean byTerms = scan.terms() != null;
    ScanCounter counter = count(scan);
    RowLock onRead =
        scan.hasPrimaryKeys() && !byTerms && !needsRowOrder(scan.access())
            ? locks.lockForPoints(lock, scan.ranges().size())
            : null;
    if (onRead != null && !scan.exact()) {
      return openMatchingPoints(scan, onRead, counter, context);
    }
    EntrySource entries =
        byTerms
            ? termEntries(reader, scan, scan.termSearch(context))
            : rangeEntries(reader, scan, onRead);
    if (scan.isByKeyAlone()) {
      lockFirst(entries, scan, lock, () -> true);
    }
    RowSource rows =
        lockingSource(scan.index().entries(), entries, scan.access(), context)
            .countedBy(counter)
            .withIndexFilter(scan.match());
    if (lock.namedOnly()) {
      rows.readLongPages();
    }
    return scan.runsAtShards() ? rows.withPushdown(pushdown) : rows;
  }

  /// Opens a lookup of primary keys that locks only the rows that satisfy its further predicates.
  private BatchSource openMatchingPoints(
      IndexScan scan, RowLock onRead, ScanCounter counter, EvaluationContext context) {
    // The rows are few. They are read lazily, because opening a plan must not read them.
    return BatchSource.ofAll(() -> {
      List<KeyRange> points =
          matchingPoints(scan.layout(), scan.rangesInScanOrder(), scan.access(), context);
      EntrySource matching =
          new EntrySource(
              storageOf(scan.layout(), scan.access().lock()), points, scan.readOptions(), onRead);
      return BatchCollector.collect(
          lockingSource(scan.index().entries(), matching, scan.access(), context)
              .countedBy(counter),
          Long.MAX_VALUE,
          context.expressionMemory());
    });
  }

  private EntrySource rangeEntries(ScanAccess reader, IndexScan scan, @Nullable RowLock onRead) {
    TableDescriptor table = scan.layout().table();
    return new EntrySource(reader, scan.rangesInScanOrder(), scan.readOptions(), onRead)
        .expecting(() -> BlockReader.density(table, statistics.of(table.id())));
  }

  /// Returns whether a scan reads all rows of a large table. Shards evaluate whole pages, so no
  /// predicate may fail beyond the rows that a cursor takes.
  private boolean isKnownToBeLong(IndexScan scan, PushdownSpec pushdown) {
    TableStatistics known = statistics.of(scan.access().relation().id());
    return known != null
        && known.rows() >= 2 * AccessCosts.LONG_ROWS
        && scan.isFullScan()
        && scan.terms() == null
        && scan.index().predicate() == null
        && scan.access().rowsMax() == Long.MAX_VALUE
        && (pushdown.groups() != null
            || pushdown.topN() != null
            || !Lists.any(scan.access().conditions(), Fallibility::dependsOnRow));
  }

  /// Returns the rows that an inverted index may have matches in.
  ///
  /// @param search null if all rows in the ranges must be checked
  private EntrySource termEntries(
      ScanAccess reader, IndexScan scan, Lookup.@Nullable Terms search) {
    List<KeyRange> ranges = scan.ranges();
    if (search == null) {
      return new EntrySource(
          reader, ranges, new RangeReadOptions(false, scan.rowsMax(), Integer.MAX_VALUE), null);
    }
    TermScan terms = Objects.requireNonNull(scan.terms());
    KeyRange within =
        ranges.size() == 1
            ? ranges.getFirst()
            : new KeyRange(ranges.getFirst().start(), ranges.getLast().end(), null);
    double costLimit = termSearchCostLimit(terms, scan.access(), scan.isInAnyOrder());
    return EntrySource.of(
        reader,
        new Postings(reader, terms.index().entries(), search, within, costLimit),
        scan.rowsMax());
  }

  private ScanCounter count(IndexScan scan) {
    return counts.scan(
        scan.layout(), scan.path().index(), scan.isFullScan(), scan.ranges().size(), scan.access());
  }

  /// Lets the read of a row share a request with its lock.
  ///
  /// @param locksAtOnce whether the row is locked as soon as it has been read
  private void lockFirst(
      EntrySource entries, IndexScan scan, RowLock requested, BooleanSupplier locksAtOnce) {
    RowLock lock = locks.lockBeforeRead(requested);
    if (lock != null) {
      entries.beforeFirstRead(() -> {
        if (locksAtOnce.getAsBoolean()) {
          storageOf(scan.layout(), null).lockFirst(scan.ranges().getFirst().start(), lock);
        }
      });
    }
  }

  /// Returns the points whose rows satisfy the predicates in the snapshot and therefore have to be
  /// locked. Only the other points enter the read set, because a lock may still advance the
  /// snapshot to a later version.
  private List<KeyRange> matchingPoints(
      TableLayout layout, List<KeyRange> points, TableAccess access, EvaluationContext context) {
    ScanAccess stored = storageOf(layout, null);
    EntrySource entries = new EntrySource(stored, points, RangeReadOptions.ALL, null).peeking();
    List<Integer> key = Lists.map(layout.rows().parts(), KeyPart::ordinal);
    TableAccess search =
        new TableAccess(access.relation(), key, access.conditions(), Long.MAX_VALUE, null);
    Set<Bytes> matching = new HashSet<>();
    try (RowSource rows = new RowSource(stored, layout, layout.rows(), entries, search, context)) {
      for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
        List<Vector> wide =
            new ArrayList<>(Batches.nulls(access.relation().outputs(), batch.size()).columns());
        for (int i = 0; i < key.size(); i++) {
          wide.set(key.get(i), batch.columns().get(i));
        }
        layout
            .primaryKeys(new Batch(batch.size(), wide))
            .forEach(found -> matching.add(new Bytes(found)));
      }
    }
    List<KeyRange> others =
        Lists.filter(points, point -> !matching.contains(new Bytes(point.start())));
    EntrySource nonMatching = new EntrySource(stored, others, RangeReadOptions.ALL, null);
    while (nonMatching.next() != null) {
      context.expressionMemory().checkNotCancelled();
    }
    return Lists.filter(points, point -> matching.contains(new Bytes(point.start())));
  }

  /// Returns the cost limit of an inverted index search. A writing transaction never falls back to
  /// a full scan, which would conflict with every concurrent writer.
  private double termSearchCostLimit(TermScan scan, TableAccess access, boolean inAnyOrder) {
    TableStatistics known = statistics.of(access.relation().id());
    return known == null || !readsFreely()
        ? Double.POSITIVE_INFINITY
        : scan.costLimit((double) known.rows(), inAnyOrder);
  }
}
