package io.halcyon.sql.table.scan;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessCosts;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Conjunction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.RowByRowRetry;
import io.halcyon.sql.fragment.Lookup;
import io.halcyon.sql.fragment.OrderedPage;
import io.halcyon.sql.fragment.PageCounts;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.DoublePredicate;
import org.jspecify.annotations.Nullable;

/// Reads rows through an index that lies on their shard. The router begins as usual. If the scan
/// turns out to be long, the shards read the rest of the index, get its rows and evaluate a
/// fragment over them. Owned by one thread.
final class LookupScan implements BatchSource {
  /// The rows in the first ordered page if the consumer takes all, and in the largest such page.
  private static final int PAGE_ROWS = 4 * Batch.ROWS;

  private static final int PAGE_ROWS_MAX = 64 * Batch.ROWS;

  /// The shards take over with this many entries left, for which they save more than it costs to
  /// mark the indexes as read.
  private static final int ENTRIES_MIN = AccessCosts.LONG_ROWS + Batch.ROWS;

  private final IndexScan scan;
  private final ShardLookup shards;
  private final PushdownSpec pushdown;
  private final EntrySource entries;
  private final RowSource atRouter;
  private final ScanCounter counter;
  private final EvaluationContext context;
  private final Deque<Batch> ready = new ArrayDeque<>();
  private DoublePredicate shouldContinue = _ -> true;
  private double routerCost;
  private long rowsAtShards;
  private long returned;
  private long pageRows;
  private @Nullable PushdownScan fragment;
  private Conjunction residual = Conjunction.TRUE;
  // At most one is set: the unread part of a range that is read page by page, or a scan.
  private @Nullable KeyRange rest;
  private @Nullable ShardScan running;
  // Reads the rows that the shards have skipped in the last page.
  private @Nullable RowSource skipped;
  // An error that is raised after the rows before the failing row have been returned.
  private @Nullable SqlError failure;

  /// @param atRouter reads `entries`
  LookupScan(
      IndexScan scan,
      ShardLookup shards,
      PushdownSpec pushdown,
      EntrySource entries,
      RowSource atRouter,
      ScanCounter counter,
      EvaluationContext context) {
    this.scan = scan;
    this.shards = shards;
    this.pushdown = pushdown;
    this.entries = entries;
    this.atRouter = atRouter;
    this.counter = counter;
    this.context = context;
    boolean expectedLong = scan.path().cost() >= 2 * ENTRIES_MIN * AccessCosts.entry(false);
    entries.delegateIfLong(this::delegates, expectedLong ? 1 : ENTRIES_MIN);
  }

  /// Returns how the shards find the rows of a scan; null if the index is not on their shard.
  ///
  /// @param terms null unless the scan searches an inverted index
  static @Nullable ShardLookup lookupOf(
      ScanAccess reader, IndexScan scan, Lookup.@Nullable Terms terms) {
    if (terms == null && scan.index().index().primary()) {
      return null;
    }
    KeyRange rows = scan.layout().range();
    KeyRange index = scan.layout().indexNumbered(scan.path().index()).entries().all();
    int group = StoredKey.colocationGroup(rows.start());
    if (group != StoredKey.colocationGroup(index.start())
        || StoredKey.group(rows.start()) != StoredKey.group(index.start())) {
      return null;
    }
    if (terms != null) {
      return new ShardLookup(reader, terms, List.of(KeyRange.of(index.start())));
    }
    return group == ColocationGroups.NONE
        ? null
        : new ShardLookup(reader, new Lookup.Entries(scan.path().index()), List.of(rows));
  }

  /// Several shards neither keep an order, nor stop at the row at which one scan would.
  private boolean delegates(KeyRange range) {
    boolean needsOneShard =
        !scan.isInAnyOrder()
            || (isLimited() && Lists.any(scan.access().conditions(), Fallibility::dependsOnRow));
    return (!needsOneShard || ShardLookup.isOnOneShard(range)) && shards.canRead(range);
  }

  private boolean isLimited() {
    return scan.access().rowsMax() < Long.MAX_VALUE
        && pushdown.groups() == null
        && pushdown.topN() == null;
  }

  /// As {@link RowSource#onlyWhile}. A row costs a shard about as much as an entry costs the
  /// router.
  LookupScan onlyWhile(DoublePredicate test) {
    shouldContinue = test;
    var _ =
        atRouter.onlyWhile(cost -> {
          routerCost = cost;
          return test.test(cost + rowsAtShards);
        });
    return this;
  }

  @Override
  public @Nullable Batch next() {
    Batch rows;
    do {
      rows = nextRows();
    } while (rows != null && rows.size() == 0);
    returned += rows == null ? 0 : rows.size();
    return rows;
  }

  /// Returns an empty batch after a step that has found no rows.
  private @Nullable Batch nextRows() {
    while (true) {
      if (failure != null) {
        throw failure;
      }
      if (!ready.isEmpty()) {
        return matching(ready.remove());
      }
      Batch fetched = skipped == null ? null : skipped.next();
      if (fetched != null) {
        return fetched;
      }
      skipped = null;
      if (rest == null && running == null) {
        Batch read = atRouter.next();
        KeyRange delegated = read == null ? entries.takeDelegated() : null;
        if (delegated == null) {
          return read;
        }
        begin(delegated);
      } else if (!shouldContinue.test(routerCost + rowsAtShards)) {
        return null;
      } else if (running != null) {
        readPage(running);
      } else {
        readPage(Objects.requireNonNull(rest));
      }
    }
  }

  private void begin(KeyRange range) {
    if (ShardLookup.isOnOneShard(range) && (isLimited() || !scan.isInAnyOrder())) {
      rest = range;
    } else {
      PushdownScan prepared = prepare(scan.access().rowsMax());
      running = shards.start(prepared.fragment(), range, Lookup.Order.ANY, counting());
    }
  }

  private PushdownScan prepare(long rowsMax) {
    TableAccess access = scan.access();
    PushdownScan prepared =
        PushdownScan.of(
            shards.transaction(),
            scan.layout().rows(),
            new TableAccess(
                access.relation(), access.columns(), access.conditions(), rowsMax, null),
            pushdown,
            context);
    residual = Conjunction.of(prepared.residual(), access.relation().columns().size());
    fragment = prepared;
    return prepared;
  }

  private ScanCounter counting() {
    return new ScanCounter() {
      @Override
      public void evaluated(PageCounts page) {
        rowsAtShards += page.read();
        counter.evaluated(page);
      }
    };
  }

  private void readPage(ShardScan pages) {
    byte[] output = pages.next();
    if (output == null) {
      pages.close();
      running = null;
    } else {
      decode(output);
    }
  }

  /// Pages grow, because a consumer that has not stopped at its limit may read much more.
  private void readPage(KeyRange range) {
    long wanted = scan.access().rowsMax() - returned;
    pageRows = Math.clamp(Math.max(Math.min(wanted, PAGE_ROWS), 4 * pageRows), 1, PAGE_ROWS_MAX);
    OrderedPage page =
        shards.firstPage(prepare(pageRows).fragment(), range, scan.path().reverse(), counting());
    rest = page.rest();
    if (rest != null && rest.hasBoundsOf(range)) {
      entries.takeBack(range);
      rest = null;
    }
    decode(page.output());
  }

  private void decode(byte[] output) {
    PushdownScan decoder = Objects.requireNonNull(fragment);
    ready.addAll(decoder.decode(output));
    List<byte[]> keys = decoder.skippedKeys();
    if (!keys.isEmpty()) {
      skipped = RowSource.ofKeys(shards.transaction(), scan.layout(), keys, scan.access(), context);
    }
  }

  private Batch matching(Batch rows) {
    TableAccess access = scan.access();
    Batch met;
    try {
      met = residual.filter(rows, context);
    } catch (SqlError e) {
      RowByRowRetry retry =
          RowByRowRetry.of(rows, row -> residual.filter(row, context), e, access.conditions());
      failure = retry.error();
      met = retry.rows(access.relation().outputs());
    }
    return atRouter.projected(met);
  }

  @Override
  public void close() {
    if (running != null) {
      running.close();
    }
    atRouter.close();
  }
}
