package io.halcyon.sql.table.scan;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.AccessPathEnumerator;
import io.halcyon.sql.access.JoinAccess;
import io.halcyon.sql.access.RowLocker;
import io.halcyon.sql.access.Tables;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.LockStrength;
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
import io.halcyon.sql.execute.LockDemand;
import io.halcyon.sql.execute.SkipLockedSearch;
import io.halcyon.sql.index.IndexLayout;
import io.halcyon.sql.index.IndexMatch;
import io.halcyon.sql.index.IndexedTable;
import io.halcyon.sql.index.NearestNeighbours;
import io.halcyon.sql.index.TermScan;
import io.halcyon.sql.plan.logical.LockPlan;
import io.halcyon.sql.statistics.KnownStatistics;
import io.halcyon.sql.statistics.TableProfile;
import io.halcyon.sql.storage.StorageTransaction;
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
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads tables for one transaction, along the access paths that the planner has chosen. Owned by
/// the session's thread.
///
/// DML statements read a relation that has one more column than the table. That last column is the
/// row's stored value.
public final class TableReader implements Tables {

  /// A scan of fewer rows is not pushed down, unless it has to filter them.
  private static final int SHARD_ROWS_MIN = 5_000;

  /// The number of extra rows in the first read, if some rows may be filtered out or locked.
  private static final int SPARE_ROWS = 24;

  private final StorageTransaction transaction;
  private final LongFunction<TableLayout> layouts;
  private final PartitionRouter router;
  private final KnownStatistics statistics;

  private final Consumer<LockStrength> lockCheck;
  private final DmlLockPolicy locks;
  private final TableCounts counts = new TableCounts();
  private IntPredicate allowsSideSnapshot = _ -> false;
  private Supplier<StorageTransaction> sideSnapshots;
  private boolean onlyReads;
  private BooleanSupplier supportsShardJoins = () -> false;

  /// @param layouts returns the layout of a table by its id, in the version that the transaction
  ///   uses
  /// @param lockCheck called before a query locks rows; may throw an `SqlError`
  public TableReader(
      StorageTransaction transaction,
      LongFunction<TableLayout> layouts,
      PartitionRouter router,
      KnownStatistics statistics,
      Consumer<LockStrength> lockCheck) {
    this.router = router;
    this.locks = new DmlLockPolicy(transaction::lockCount);
    this.lockCheck = lockCheck;
    this.transaction = transaction;
    this.sideSnapshots =
        () -> {
          throw new IllegalStateException("no table allows a side snapshot");
        };
    this.layouts = layouts;
    this.statistics = statistics;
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

  /// Sets whether the transaction is known to write nothing.
  public void setReadOnly(boolean only) {
    onlyReads = only;
  }

  @Override
  public boolean readsFreely() {
    return onlyReads;
  }

  /// Sets the check for whether all nodes support fragments with joins.
  public void setSupportsShardJoins(BooleanSupplier supported) {
    supportsShardJoins = supported;
  }

  @Override
  public boolean joinsAtShards() {
    return supportsShardJoins.getAsBoolean();
  }

  @Override
  public @Nullable BatchSource openJoined(JoinAccess access, EvaluationContext context) {
    // Each table of a search decides for itself which snapshot it is read in.
    return SkipLockedSearch.coversAll(context)
        ? null
        : new JoinFragments(transaction, layouts, counts, context).open(access);
  }

  /// Sets the source of the separate snapshots that a {@link SkipLockedSearch} reads.
  ///
  /// @param allowed whether a new snapshot shows a table as this transaction would see it now
  public void setSideSnapshots(IntPredicate allowed, Supplier<StorageTransaction> begin) {
    allowsSideSnapshot = allowed;
    sideSnapshots = begin;
  }

  /// Returns the transaction in which a scan reads. One that locks as it reads needs this one.
  private StorageTransaction readerOf(
      TableLayout layout, @Nullable RowLock lock, EvaluationContext context) {
    SkipLockedSearch.Scope scope = SkipLockedSearch.scopeOf(context);
    return scope != null
            && (lock == null ? scope.whole() : lock.deferred() && LockPlan.skips(lock))
            && allowsSideSnapshot.test(layout.table().id())
        ? scope.search().snapshot(sideSnapshots)
        : transaction;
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
    return rows instanceof RowSource paged ? paged.onlyWhile(shouldContinue) : rows;
  }

  /// Reads a sample that the shards draw.
  ///
  /// @param access its only predicate is `random() < fraction`
  public BatchSource openSampled(TableAccess access, AccessPath path, EvaluationContext context) {
    return open(access, path, PushdownSpec.SAMPLE, context);
  }

  /// Passes all rows of a table to a consumer.
  public void forEach(int table, EvaluationContext context, Consumer<Batch> consumer) {
    TableLayout layout = layouts.apply(table);
    RowSource.forEach(transaction, layout, List.of(layout.rows().all()), context, consumer);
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
      return new PartitionedRowLocker(this, transaction, layout.table(), access, context);
    }
    return rowLocker(layout, access, context);
  }

  private TableRowLocker rowLocker(
      TableLayout layout, TableAccess access, EvaluationContext context) {
    return new TableRowLocker(
        transaction, layout, access.locking(locks.lockAfterRead(access.lock())), locks, context);
  }

  /// Returns a row source that takes the locks that the access specifies.
  public RowSource lockingSource(
      EntryLayout index, EntrySource entries, TableAccess access, EvaluationContext context) {
    TableAccess taken = access.locking(locks.lockAfterRead(access.lock()));
    TableLayout layout = layouts.apply(access.relation().id());
    RowSource rows = new RowSource(transaction, layout, index, entries, taken, context);
    return taken.lock() == null
        ? rows
        : rows.lockedBy(rowLocker(layout, access, context).seeingRowsOnce());
  }

  BatchSource open(
      TableAccess access, AccessPath path, PushdownSpec pushdown, EvaluationContext context) {
    RowLock requestedLock = access.lock();
    if (requestedLock != null && !requestedLock.namedOnly()) {
      lockCheck.accept(requestedLock.strength());
    }
    if (access.rowsMax() == 0) {
      return BatchSource.of(new Batch(0, List.of()));
    }
    TableLayout layout = layouts.apply(access.relation().id());
    if (layout.table().partitioned()) {
      return new PartitionedScan(this, layout, access).open(path, pushdown, context);
    }
    StorageTransaction reader = readerOf(layout, requestedLock, context);
    TopN topN = pushdown.topN();
    if (topN != null && layout.indexNumbered(path.index()).index().vector() != null) {
      return new VectorScan(
          reader,
          layout,
          Objects.requireNonNull(NearestNeighbours.of(layout.indexNumbered(path.index()), topN)),
          access,
          context,
          counts.scan(layout, path.index(), false, 1, access),
          () -> open(access, AccessPathEnumerator.cheapest(this, access), pushdown, context));
    }
    IndexLayout index = layout.indexed().scannedIndex(path.index());
    ScanBounds bounds = ScanBounds.of(layout, path.index(), access, context.executorState());
    IndexMatch match = bounds.match();
    KeysetBound keyset = bounds.keyset();
    KeyRanges keys = KeyRanges.of(match, keyset, context);
    List<KeyRange> ranges = keys.ranges();
    // If the ranges are not exact, some of the rows that are read will be filtered out.
    boolean exact = keys.exact() && access.conditions().size() == match.equal().size();
    boolean bounded =
        exact
            || (access.rowsMax() < Long.MAX_VALUE
                && keys.exact()
                && bounds.boundingCount() == access.conditions().size());
    long wanted = access.rowsMax();
    long rowsMax = bounded || wanted > Batch.ROWS ? wanted : wanted + SPARE_ROWS;
    // The leading entries of a lossy key may be those of another value.
    int rowsEach =
        exact && !match.equatesLossyKeys()
            ? Math.clamp(path.rowsEach(), 1, Integer.MAX_VALUE)
            : Integer.MAX_VALUE;
    List<KeyRange> inOrder = path.reverse() ? ranges.reversed() : ranges;
    boolean isPointLookup =
        index.index().primary() && match.isUnique() && ranges.size() <= access.rowsMax();
    boolean inAnyOrder = path.ordering().isEmpty() && path.rowsEach() == Long.MAX_VALUE;
    TermScan scan = isPointLookup ? null : bounds.terms();
    Function<StorageTransaction, EntrySource> byTerms =
        scan == null
            ? null
            : Postings.opener(
                scan, ranges, rowsMax, termSearchCostLimit(scan, access, inAnyOrder), context);
    ScanCounter counter =
        counts.scan(
            layout, path.index(), match.isUnbounded() && keyset == null, ranges.size(), access);
    boolean deferred = requestedLock != null && requestedLock.deferred();
    // Some of the candidates may be skipped.
    RangeReadOptions options =
        new RangeReadOptions(
            path.reverse(), deferred ? Math.max(rowsMax, SPARE_ROWS) : rowsMax, rowsEach);
    DoubleSupplier density =
        () -> BlockReader.density(layout.table(), statistics.of(layout.table().id()));
    boolean atShards = inAnyOrder && (access.rowsMax() > SHARD_ROWS_MIN || !exact);
    // With a further predicate the row could fail it, and must then not have been locked.
    boolean byKeyAlone = isPointLookup && exact && ranges.size() == 1 && !match.equatesLossyKeys();
    if (requestedLock == null || deferred) {
      EntrySource entries =
          byTerms == null
              ? new EntrySource(reader, inOrder, options, null).expecting(density)
              : byTerms.apply(reader);
      if (requestedLock != null && byKeyAlone) {
        lockFirst(entries, ranges.getFirst(), requestedLock, LockDemand.of(context));
      }
      RowSource found =
          new RowSource(reader, layout, index.entries(), entries, access.locking(null), context)
              .countedBy(counter)
              .withIndexFilter(match);
      if (requestedLock != null && requestedLock.namedOnly()) {
        found.readLongPages();
      }
      if (!atShards || (deferred && wanted < Long.MAX_VALUE)) {
        return found;
      }
      return found.withPushdown(deferred ? PushdownSpec.NONE : pushdown);
    }
    RowLock onRead =
        index.index().primary() && match.isUnique() && byTerms == null
            ? locks.lockForPoints(requestedLock, ranges.size())
            : null;
    if (onRead != null && !exact) {
      // The rows are few. They are read lazily, because opening a plan must not read them.
      return BatchSource.ofAll(() -> {
        EntrySource matching =
            new EntrySource(
                transaction, matchingPoints(layout, inOrder, access, context), options, onRead);
        return BatchCollector.collect(
            lockingSource(index.entries(), matching, access, context).countedBy(counter),
            Long.MAX_VALUE,
            context.expressionMemory());
      });
    }

    EntrySource entries =
        byTerms == null
            ? new EntrySource(transaction, inOrder, options, onRead).expecting(density)
            : byTerms.apply(transaction);
    if (byKeyAlone) {
      lockFirst(entries, ranges.getFirst(), requestedLock, () -> true);
    }
    RowSource rows =
        lockingSource(index.entries(), entries, access, context)
            .countedBy(counter)
            .withIndexFilter(match);
    if (requestedLock.namedOnly()) {
      rows.readLongPages();
    }
    return atShards ? rows.withPushdown(pushdown) : rows;
  }

  /// Lets the read of a row share a request with its lock.
  ///
  /// @param locksAtOnce whether the row is locked as soon as it has been read
  private void lockFirst(
      EntrySource entries, KeyRange point, RowLock requested, BooleanSupplier locksAtOnce) {
    RowLock lock = locks.lockBeforeRead(requested);
    if (lock != null) {
      entries.beforeFirstRead(() -> {
        if (locksAtOnce.getAsBoolean()) {
          transaction.lockFirst(point.start(), lock);
        }
      });
    }
  }

  /// Returns the points whose rows satisfy the predicates in the snapshot and therefore have to be
  /// locked. Only the other points enter the read set, because a lock may still advance the
  /// snapshot to a later version.
  private List<KeyRange> matchingPoints(
      TableLayout layout, List<KeyRange> points, TableAccess access, EvaluationContext context) {
    EntrySource entries =
        new EntrySource(transaction, points, RangeReadOptions.ALL, null).peeking();
    List<Integer> key = Lists.map(layout.rows().parts(), KeyPart::ordinal);
    TableAccess search =
        new TableAccess(access.relation(), key, access.conditions(), Long.MAX_VALUE, null);
    Set<Bytes> matching = new HashSet<>();
    try (RowSource rows =
        new RowSource(transaction, layout, layout.rows(), entries, search, context)) {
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
    EntrySource nonMatching = new EntrySource(transaction, others, RangeReadOptions.ALL, null);
    while (nonMatching.next() != null) {
      context.expressionMemory().checkNotCancelled();
    }
    return Lists.filter(points, point -> matching.contains(new Bytes(point.start())));
  }

  /// Returns the cost limit of an inverted index search. A writing transaction never falls back to
  /// a full scan, which would conflict with every concurrent writer.
  private double termSearchCostLimit(TermScan scan, TableAccess access, boolean inAnyOrder) {
    TableStatistics known = statistics.of(access.relation().id());
    return known == null || !onlyReads
        ? Double.POSITIVE_INFINITY
        : scan.costLimit((double) known.rows(), inAnyOrder);
  }
}
