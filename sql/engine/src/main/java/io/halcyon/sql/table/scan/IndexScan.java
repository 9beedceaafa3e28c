package io.halcyon.sql.table.scan;

import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.fragment.Lookup;
import io.halcyon.sql.index.DisjunctionMatch;
import io.halcyon.sql.index.IndexLayout;
import io.halcyon.sql.index.IndexMatch;
import io.halcyon.sql.index.TermScan;
import io.halcyon.sql.index.TermSearch;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.scan.EntrySource.RangeReadOptions;
import io.halcyon.sql.value.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How one execution of an access reads an index: the key ranges for its parameter values, and what
/// follows from them. Immutable.
///
/// @param ranges in key order
/// @param exact whether every row in the ranges satisfies the predicates
/// @param rowsMax the number of entries to ask for in the first read
/// @param rowsEach the number of matching rows that are needed from each range
record IndexScan(
    TableLayout layout,
    IndexLayout index,
    TableAccess access,
    AccessPath path,
    ScanBounds bounds,
    List<KeyRange> ranges,
    boolean exact,
    long rowsMax,
    int rowsEach) {
  /// A scan of fewer rows is not pushed down, unless it has to filter them.
  private static final int SHARD_ROWS_MIN = 5_000;

  /// The number of extra rows in the first read, if some rows may be filtered out or locked.
  private static final int SPARE_ROWS = 24;

  static IndexScan of(
      TableLayout layout, TableAccess access, AccessPath path, EvaluationContext context) {
    IndexLayout index = layout.indexed().scannedIndex(path.index());
    ScanBounds bounds = ScanBounds.of(layout, path.index(), access, context.executorState());
    IndexMatch match = bounds.match();
    KeyRanges keys = path.disjuncts() == 0 ? null : ofDisjunction(index, access, match, context);
    keys = keys == null ? KeyRanges.of(match, bounds.keyset(), context) : keys;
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
        keys.exact() && !match.equatesLossyKeys()
            ? Math.clamp(path.rowsEach(), 1, Integer.MAX_VALUE)
            : Integer.MAX_VALUE;
    return new IndexScan(
        layout, index, access, path, bounds, keys.ranges(), exact, rowsMax, rowsEach);
  }

  /// Returns null if the conjuncts have to bound the keys.
  private static @Nullable KeyRanges ofDisjunction(
      IndexLayout index, TableAccess access, IndexMatch whole, EvaluationContext context) {
    DisjunctionMatch match = DisjunctionMatch.of(index, access.conditions());
    // Whole keys are read and locked as points.
    if (match == null
        || (whole.isUnique() && !match.operands().stream().allMatch(IndexMatch::isUnique))) {
      return null;
    }
    List<KeyRange> ranges = RangeUnion.of(match, context);
    return ranges == null ? null : new KeyRanges(ranges, false);
  }

  /// Returns what ends the ranges that have had enough matches; null if no rows need counting.
  @Nullable RangeQuota quota() {
    return rowsEach == Integer.MAX_VALUE || exact || match().isUnique()
        ? null
        : RangeQuota.of(match(), rowsEach);
  }

  IndexMatch match() {
    return bounds.match();
  }

  List<KeyRange> rangesInScanOrder() {
    return path.reverse() ? ranges.reversed() : ranges;
  }

  RangeReadOptions readOptions() {
    // With a deferred lock, some of the candidates may be skipped.
    return new RangeReadOptions(
        path.reverse(),
        defersLock() ? Math.max(rowsMax, SPARE_ROWS) : rowsMax,
        exact ? rowsEach : Integer.MAX_VALUE);
  }

  /// Returns whether the rows are locked by an operator above the scan.
  boolean defersLock() {
    RowLock lock = access.lock();
    return lock != null && lock.deferred();
  }

  boolean isFullScan() {
    return match().isUnbounded() && bounds.keyset() == null && path.disjuncts() == 0;
  }

  /// Returns whether each range is a whole primary key.
  boolean hasPrimaryKeys() {
    return index.index().primary() && match().isUnique();
  }

  /// Returns the search of an inverted index; null if the scan reads its ranges directly.
  @Nullable TermScan terms() {
    return isPointLookup() ? null : bounds.terms();
  }

  /// Returns the terms to search for; null if all rows in the ranges must be checked.
  Lookup.@Nullable Terms termSearch(EvaluationContext context) {
    TermScan terms = terms();
    TermSearch search = terms == null ? null : TermSearch.of(terms.conditions(), context);
    return search == null || ranges.isEmpty() || ranges.getFirst().end() == null
        ? null
        : new Lookup.Terms(path.index(), search.terms(), search.needed());
  }

  /// Returns whether it reads ranges, and needs more than the leading rows of each.
  boolean needsWholeRanges() {
    return !isPointLookup() && rowsEach == Integer.MAX_VALUE && !path.demand().eachInOrder();
  }

  /// Returns whether the scan reads one row that its key alone selects. With a further predicate
  /// the row could fail it, and must then not have been locked.
  boolean isByKeyAlone() {
    return isPointLookup() && exact && ranges.size() == 1 && !match().equatesLossyKeys();
  }

  boolean isInAnyOrder() {
    return path.ordering().isEmpty() && !path.demand().eachInOrder();
  }

  /// Returns whether the shards should evaluate the scan.
  boolean runsAtShards() {
    return isInAnyOrder()
        && !(exact && rowsEach < Integer.MAX_VALUE)
        && (access.rowsMax() > SHARD_ROWS_MIN || !exact);
  }

  private boolean isPointLookup() {
    return hasPrimaryKeys() && ranges.size() <= access.rowsMax();
  }
}
