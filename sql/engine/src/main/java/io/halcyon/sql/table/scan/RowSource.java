package io.halcyon.sql.table.scan;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessCosts;
import io.halcyon.sql.access.RowLocker;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.Conjunction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.RowByRowRetry;
import io.halcyon.sql.index.IndexMatch;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.StorageReads.RowHint;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoublePredicate;
import org.jspecify.annotations.Nullable;

/// Turns index entries into result rows. It decodes the needed columns, fetches the table rows if
/// the index does not cover them, evaluates the predicates and takes locks. Owned by one thread.
public final class RowSource implements BatchSource {
  /// The search for rows to modify is pushed down only if at most one in this many rows has matched
  /// so far, because each match is then read a second time.
  private static final int SEARCHED_PER_ROW_MIN = 8;

  /// A keyset predicate drops a few entries at the start of a page, so shards prefetch the rows of
  /// this many extra entries.
  private static final int PREFETCH_SPARE = 4;

  /// The number of rows that shards prefetch for a scan without a limit, if index condition
  /// pushdown may drop entries.
  private static final int FILTERED_PREFETCH_MAX = 24;

  private static final long HELD_BYTES_MAX = 8 << 20;

  private final ScanAccess transaction;
  private final TableLayout layout;
  private final EntryLayout index;
  private final EntrySource entries;
  private final TableAccess access;
  private final EvaluationContext context;
  private final boolean fetches;
  private final int width;
  private final boolean raw;
  private final RowDecoder decoder;
  private final Conjunction conditions;
  private @Nullable IndexConditionPushdown indexFilter;
  private @Nullable RangeQuota quota;
  private @Nullable OffsetSkipper skipper;
  private @Nullable RowLocker locker;
  private boolean pushesDownScan;
  private PushdownSpec pushdown = PushdownSpec.NONE;
  // Created only when a range turns out to be long, because the setup costs more than reading a
  // short range.
  private @Nullable PushdownScan shards;
  private Conjunction residual = Conjunction.TRUE;
  // A range that shards scan, while none of its rows has been returned; null if any error is final.
  private @Nullable KeyRange retractable;
  private final Deque<Batch> heldBack = new ArrayDeque<>(0);
  // An error that is raised after the rows before the failing row have been returned.
  private @Nullable SqlError failure;
  private boolean pushesDownSearch;
  private @Nullable PushdownKeySearch search;
  // Reads the rows whose keys the shards returned.
  private @Nullable EntrySource found;
  private DoublePredicate shouldContinue = _ -> true;
  private ScanCounter counter = ScanCounter.NONE;
  private boolean rowByRow;
  private boolean started;
  private long examined;
  private long passed;
  // If nonzero, rows are fetched only as far as needed to reach this count.
  private long limit;

  // Entries whose rows did not fit in the previous fetch.
  private EntrySource.@Nullable Page unfetched;
  // The rest of a page after a row that was decoded separately.
  private EntrySource.@Nullable Page undecoded;

  public RowSource(
      ScanAccess transaction,
      TableLayout layout,
      EntryLayout index,
      EntrySource entries,
      TableAccess access,
      EvaluationContext context) {
    this.transaction = transaction;
    this.layout = layout;
    this.index = index;
    this.entries = entries;
    this.access = access;
    this.context = context;
    this.width = access.relation().columns().size();
    ScanColumns columns = ScanColumns.of(layout, index, access, context.executorState());
    this.raw = columns.selection().raw;
    this.fetches = columns.fetches();
    this.decoder = new RowDecoder(transaction, layout.rows(), columns.selection(), width, context);
    this.conditions = Conjunction.folded(access.conditions(), width, context);
    if (fetches) {
      hint(Batch.ROWS);
    }
  }

  private void hint(long rows) {
    entries.hint(new RowHint(layout.rowKeyMapping(index), (int) rows));
  }

  /// Passes the table's rows, with all columns, to a consumer in the order of the ranges.
  public static void forEach(
      ScanAccess transaction,
      TableLayout layout,
      List<KeyRange> ranges,
      EvaluationContext context,
      Consumer<Batch> consumer) {
    TableAccess access = TableAccess.whole(layout.table().relation(""), List.of(), Long.MAX_VALUE);
    EntrySource entries =
        new EntrySource(transaction, ranges, EntrySource.RangeReadOptions.ALL, null);
    try (RowSource rows =
        new RowSource(transaction, layout, layout.rows(), entries, access, context)) {
      for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
        consumer.accept(batch);
      }
    }
  }

  /// Returns a source of the matching rows among those with some primary keys, in their order.
  static RowSource ofKeys(
      ScanAccess transaction,
      TableLayout layout,
      List<byte[]> keys,
      TableAccess access,
      EvaluationContext context) {
    EntrySource entries =
        new EntrySource(transaction, KeyRange.points(keys), EntrySource.RangeReadOptions.ALL, null);
    return new RowSource(transaction, layout, layout.rows(), entries, access, context);
  }

  /// Returns whether a {@link LookupScan} could return the same rows for less: this source needs
  /// whole rows but not their stored form, and none of its entries goes without its row.
  boolean suitsLookups() {
    return (fetches || index.index().primary())
        && !raw
        && !rowByRow
        && indexFilter == null
        && quota == null
        && skipper == null;
  }

  /// Makes the scan test each row only when it is requested, and therefore in the router. Precedes
  /// the other options.
  RowSource rowByRowIf(boolean wanted) {
    rowByRow = wanted;
    return this;
  }

  /// Enables pushdown for the remainder of long ranges. Rows are then returned in no particular
  /// order.
  public RowSource withPushdown(PushdownSpec pushdown) {
    this.pushesDownScan = !rowByRow && !fetches && !raw && access.lock() == null;
    this.pushesDownSearch = !rowByRow && !pushesDownScan && index.index().primary();
    this.pushdown = pushdown;
    return this;
  }

  /// Enables index condition pushdown, which skips the row fetch for entries that fail a predicate.
  ///
  /// @param match the bounds of the scanned keys
  RowSource withIndexFilter(IndexMatch match) {
    if (fetches && !rowByRow && access.conditions().size() > match.equal().size()) {
      List<BoundExpression> unbounded = new ArrayList<>(access.conditions());
      unbounded.removeAll(match.boundingPredicates(unbounded));
      IndexConditionPushdown filter = new IndexConditionPushdown(index, unbounded, width, context);
      if (filter.size() > 0) {
        indexFilter = filter;
        boolean limited = access.rowsMax() < Batch.ROWS;
        limit = limited && filter.size() == unbounded.size() ? access.rowsMax() : 0;
        hint(limited ? access.rowsMax() + PREFETCH_SPARE : FILTERED_PREFETCH_MAX);
      }
    }
    return this;
  }

  /// Reads ahead further than usual in a long range, as suits the search for rows to modify. Shards
  /// cannot evaluate that if most rows match.
  void readLongPages() {
    if (!fetches) {
      entries.allowLongPages();
    }
  }

  /// Makes the scan stop when the callback returns false, as in {@link
  /// io.halcyon.sql.access.Tables#openWhile}.
  RowSource onlyWhile(DoublePredicate shouldContinue) {
    this.shouldContinue = shouldContinue;
    return this;
  }

  /// Makes the scan lock the matching rows, unless they were locked when they were read.
  RowSource lockedBy(RowLocker locker) {
    this.locker = locker;
    return this;
  }

  /// Makes the scan leave each range after enough matches.
  void limitBy(RangeQuota matches) {
    quota = matches;
    entries.limitBy(matches);
  }

  /// Allows the scan to return NULLs for its first rows, which the consumer only counts.
  ///
  /// @param leader counts them off in a long range; null if the router must
  void discardFirst(long rows, OffsetSkipper.@Nullable Leader leader) {
    // An entry may have lost its row to an own write; see `fetched`.
    skipper =
        rowByRow || (fetches && transaction.writeCount() > 0)
            ? null
            : OffsetSkipper.of(index, access, rows, leader, context);
    if (skipper != null) {
      limit = access.rowsMax();
      entries.hint(null);
      entries.startWithFullPages();
    }
  }

  /// Returns placeholders for the discarded rows of the next page; null at the end of the scan.
  private @Nullable Batch skipped(OffsetSkipper offset) {
    int counted = offset.nextAtLeader(entries, counter);
    if (counted > 0) {
      examined += counted;
      return placeholders(offset, counted);
    }
    EntrySource.Page page = nextPage();
    if (page == null) {
      return null;
    }
    context.expressionMemory().onPageRead(page.bytes());
    OffsetSkipper.Outcome outcome = offset.skip(page, decoder);
    examined += page.keys().size() - (outcome.rest() == null ? 0 : outcome.rest().keys().size());
    counter.matched(outcome.skipped());
    if (fetches) {
      unfetched = outcome.rest();
    } else {
      undecoded = outcome.rest();
    }
    return placeholders(offset, outcome.skipped());
  }

  private Batch placeholders(OffsetSkipper offset, int rows) {
    passed += rows;
    skipper = offset.isDone() ? null : offset;
    if (offset.isDone() && fetches && access.rowsMax() - passed >= Batch.ROWS) {
      hint(Batch.ROWS);
    }
    return projected(Batches.nulls(access.relation().outputs(), rows));
  }

  RowSource countedBy(ScanCounter counter) {
    this.counter = counter;
    return this;
  }

  private PushdownScan shards() {
    if (shards == null) {
      shards = PushdownScan.of(transaction, index, access, pushdown, context);
      residual = Conjunction.of(shards.residual(), width);
    }
    return shards;
  }

  /// Returns the next rows that shards have evaluated, and starts a pushdown for the rest of a long
  /// range if needed. Returns null if there are no such rows.
  private @Nullable Batch fromShards() {
    if (shards == null || shards.isFinished()) {
      KeyRange rest = entries.pushableRemainder();
      if (rest == null) {
        return null;
      }
      shards().begin(List.of(rest), counter);
      delegate(rest);
    }
    return shards().next();
  }

  private void delegate(KeyRange rest) {
    entries.skipRemainder();
    if (quota != null) {
      quota.onDelegated();
    }
    boolean mayFailBeyondLimit =
        access.rowsMax() < Long.MAX_VALUE
            && pushdown.groups() == null
            && pushdown.topN() == null
            && Lists.any(access.conditions(), Fallibility::dependsOnRow);
    retractable = mayFailBeyondLimit ? rest : null;
  }

  /// Returns the next matching rows from the shards; null if there are none. While the range is
  /// {@link #retractable}, it holds rows back until they satisfy the limit.
  private @Nullable Batch matchingFromShards() {
    long rows = 0;
    long bytes = 0;
    try {
      while (heldBack.isEmpty()
          || (retractable != null && passed + rows < access.rowsMax() && bytes < HELD_BYTES_MAX)) {
        Batch evaluated = fromShards();
        if (evaluated == null) {
          break;
        }
        Batch matching = residual.filter(evaluated, context);
        if (matching.size() > 0) {
          heldBack.add(matching);
          rows += matching.size();
          bytes += retractable == null ? 0 : SizeEstimator.of(matching);
        }
      }
    } catch (SqlError e) {
      retract(e);
    }
    retractable = null;
    return heldBack.poll();
  }

  /// Shards evaluate rows beyond the limit, so their error may not be due. The router then reads
  /// the range itself, and stops at the limit or at the failing row.
  private void retract(SqlError error) {
    if (retractable == null || !RowByRowRetry.isPossible(error, access.conditions())) {
      throw error;
    }
    entries.restoreRemainder(retractable);
    closePushdown();
    heldBack.clear();
    shards = null;
    search = null;
    pushesDownScan = false;
    pushesDownSearch = false;
  }

  @Override
  public @Nullable Batch next() {
    if (!started) {
      started = true;
      counter.started();
    }
    while (true) {
      if (failure != null) {
        throw failure;
      }
      Batch evaluated = pushesDownScan ? matchingFromShards() : null;
      if (evaluated != null) {
        if (quota != null && quota.countDelegated(evaluated.size())) {
          closePushdown();
          heldBack.clear();
          shards = null;
        }
        return projected(evaluated);
      }
      if (!shouldContinue.test(examined * AccessCosts.entry(!fetches))) {
        return null;
      }
      if (skipper != null) {
        Batch placeholders = skipped(skipper);
        if (placeholders == null || placeholders.size() > 0) {
          return placeholders;
        }
        continue;
      }
      EntrySource.Page page = undecoded == null ? nextFetched() : undecoded;
      if (page == null) {
        return null;
      }
      if (page.keys().isEmpty()) {
        continue;
      }
      Batch rows = matchingRows(page);
      passed += rows.size();
      counter.matched(rows.size());
      if (quota != null && rows.size() > 0) {
        quota.count(rows);
      }
      if (locker != null && page.lock() == null && rows.size() > 0) {
        RowLocker.Locked locked = locker.lock(rows);
        rows =
            locked.changed().isEmpty() ? locked.rows() : conditions.filter(locked.rows(), context);
      }

      if (rows.size() > 0) {
        return projected(rows);
      }
    }
  }

  /// Returns a page of entries that contain all needed columns. The page is empty if index
  /// condition pushdown dropped all entries.
  private EntrySource.@Nullable Page nextFetched() {
    EntrySource.Page page = unfetched == null ? nextPage() : unfetched;
    if (page == null) {
      return null;
    }
    if (indexFilter != null && unfetched == null) {
      int read = page.keys().size();
      examined += read;
      page = indexFilter.filter(page, decoder);
      if (read - page.keys().size() > PREFETCH_SPARE) {
        entries.hint(null);
      } else {
        hint(Batch.ROWS);
      }
      examined -= page.keys().size();
      if (page.keys().isEmpty()) {
        context.expressionMemory().checkNotCancelled();
        return page;
      }
    }
    EntrySource.Page whole = fetches ? fetched(page) : page;
    context.expressionMemory().onPageRead(whole.bytes());
    return whole;
  }

  /// Decodes the leading rows of a page and returns those that match. A row that needs out-of-line
  /// values is processed separately.
  private Batch matchingRows(EntrySource.Page page) {
    int count = 0;
    int countMax = Math.min(page.keys().size(), rowByRow ? 1 : Batch.ROWS);
    while (count < countMax && !decoder.needsOutOfLineValues(page.values().get(count))) {
      count++;
    }
    examined += Math.max(1, count);
    undecoded = page.after(Math.max(1, count));
    if (count == 0) {
      return decoder.firstRowIfMatching(page, conditions);
    }
    EntryLayout holder = fetches ? layout.rows() : index;
    Batch rows = decoder.decoded(holder, page.first(count));
    try {
      return conditions.filter(rows, context);
    } catch (SqlError e) {
      RowByRowRetry retry =
          RowByRowRetry.of(rows, row -> conditions.filter(row, context), e, access.conditions());
      failure = retry.error();
      return retry.rows(access.relation().outputs());
    }
  }

  private EntrySource.@Nullable Page nextPage() {
    KeyRange rest = pushesDownSearch && search == null ? entries.pushableRemainder() : null;
    if (rest != null && examined > 0 && passed * SEARCHED_PER_ROW_MIN <= examined) {
      search =
          PushdownKeySearch.begin(
              transaction, index, access, rest, context, counter, layout::primaryKeys);
      pushesDownSearch = search != null;
      if (pushesDownSearch) {
        delegate(rest);
      }
    }
    while (true) {
      EntrySource.Page page = found == null ? null : found.next();
      if (page != null) {
        return page;
      }
      List<KeyRange> keys = keysFromShards();
      if (keys.isEmpty()) {
        found = null;
        return ownRowsOrEntries();
      }
      found = new EntrySource(transaction, keys, EntrySource.RangeReadOptions.ALL, null);
    }
  }

  /// Returns the next keys that shards have returned without their rows.
  private List<KeyRange> keysFromShards() {
    if (search == null) {
      return shards == null ? List.of() : KeyRange.points(shards.skippedKeys());
    }
    try {
      return search.next(DmlLockPolicy.SEARCH_ROWS_MAX);
    } catch (SqlError e) {
      retract(e);
      return List.of();
    } finally {
      retractable = null;
    }
  }

  /// Returns the own rows that shards have skipped, or else the next page of an ordinary read.
  private EntrySource.@Nullable Page ownRowsOrEntries() {
    EntrySource.Page own =
        search != null ? search.nextOwnRows() : shards == null ? null : shards.nextOwnRows();
    if (own != null) {
      return own;
    }
    search = null;
    EntrySource.Page read = entries.next();
    counter.read(read == null ? 0 : read.keys().size());
    return read;
  }

  /// Returns the columns of the access, given full-width rows.
  Batch projected(Batch rows) {
    List<Vector> columns = new ArrayList<>(access.columns().size());
    for (int ordinal : access.columns()) {
      columns.add(rows.columns().get(ordinal));
    }
    return new Batch(rows.size(), columns);
  }

  /// Fetches the table rows of index entries.
  private EntrySource.Page fetched(EntrySource.Page page) {
    int count =
        (int) Math.min(page.keys().size(), passed < limit ? limit - passed : Long.MAX_VALUE);
    List<byte[]> keys = layout.primaryKeys(decoder.keyColumns(index, page.first(count)));
    List<byte[]> values = new ArrayList<>(keys.size());
    List<byte[]> present = new ArrayList<>(keys.size());
    int read = 0;
    for (byte[] value : entries.readFirst(keys, page.lock())) {
      byte[] key = keys.get(read++);
      if (value != null) {
        present.add(key);
        values.add(value);
      } else if (!transaction.hasWritten(key)) {
        // Under READ COMMITTED the transaction may have deleted a later version of the row, which
        // had other entries.
        throw index.entryWithoutRow();
      }
    }
    unfetched = page.after(read);
    return new EntrySource.Page(present, values, page.lock());
  }

  @Override
  public void close() {
    closePushdown();
    counter.ended();
  }

  private void closePushdown() {
    if (shards != null) {
      shards.close();
    }
    if (search != null) {
      search.close();
    }
  }
}
