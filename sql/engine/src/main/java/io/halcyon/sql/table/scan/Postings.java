package io.halcyon.sql.table.scan;

import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessCosts;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.Terms;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.index.TermScan;
import io.halcyon.sql.index.TermSearch;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageReads.RangePart;
import io.halcyon.sql.storage.StorageReads.RangesRequest;
import io.halcyon.sql.value.Batch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds rows through an inverted index. It merges the terms' *posting lists*, which are in primary
/// key order, and counts how many lists contain each row (Zobel and Moffat, "Inverted files for
/// text search engines", 2006, section 4). The lists are read together: one request to every shard
/// fetches a page of each list. The result may contain false positives, but no false negatives.
///
/// Owned by one thread.
final class Postings {
  private static final int FIRST_PAGE = 128;

  /// The maximum number of buffered entries over all lists.
  private static final int BUFFERED_MAX = 8_192;

  private static final int TERM_END = StoredKey.SQL_PREFIX_BYTES + 1 + Long.BYTES;
  private static final int TRAILER_BYTES = 2 * Short.BYTES;

  private final StorageReads transaction;
  private final KeyRange within;
  private final double costLimit;

  // The active lists in key order. Exhausted and abandoned lists are removed.
  private final List<Cursor> lists = new ArrayList<>();
  private final Queue<Cursor> ready =
      new PriorityQueue<>((a, b) -> Arrays.compareUnsigned(a.rows.element(), b.rows.element()));
  private int needed;
  private int pageRows = FIRST_PAGE;
  private double spent;
  // The key of the last row that the merge consumed.
  private byte @Nullable [] last;

  /// A cursor over one posting list.
  private static final class Cursor {
    // Whether this is the list of rows with too many terms. Every row in it is a candidate.
    private final boolean suffices;
    private final Deque<byte[]> rows = new ArrayDeque<>();
    private @Nullable KeyRange rest;
    private long passed;

    Cursor(KeyRange all, boolean suffices) {
      this.rest = all;
      this.suffices = suffices;
    }
  }

  /// @param within the range of primary keys to search
  /// @param costLimit the cost after which the search falls back to scanning all remaining rows
  Postings(
      StorageReads transaction,
      EntryLayout index,
      TermSearch search,
      KeyRange within,
      double costLimit) {
    this.transaction = transaction;
    this.within = within;
    this.costLimit = costLimit;
    this.needed = search.needed();
    for (long term :
        Stream.concat(search.terms().stream(), Stream.of(Terms.MANY)).sorted().toList()) {
      byte[] prefix = index.prefix().appendInt8(term, KeyOrder.ASC_NULLS_LAST).toBytes();
      KeyRange entries =
          new KeyRange(
              bound(prefix, within.start()), bound(prefix, within.toBefore()), within.part());
      lists.add(new Cursor(entries, term == Terms.MANY));
    }
  }

  /// Translates a primary key bound to the corresponding position in a term's list.
  private byte[] bound(byte[] term, byte[] ofRows) {
    int prefix = StoredKey.SQL_PREFIX_BYTES;
    if (ofRows.length < prefix || !Arrays.equals(ofRows, 0, prefix, within.start(), 0, prefix)) {
      return KeyRanges.end(term);
    }
    return KeyRanges.cut(
        ByteBuffer.allocate(term.length + ofRows.length - prefix)
            .put(term)
            .put(ofRows, prefix, ofRows.length - prefix)
            .array());
  }

  /// Returns the primary key of an entry's row. The two keys differ only in their prefix and in the
  /// shard key offset in the trailer.
  private byte[] row(byte[] entry) {
    int prefix = StoredKey.SQL_PREFIX_BYTES;
    ByteBuffer key = ByteBuffer.allocate(entry.length - TERM_END + prefix);
    key.put(within.start(), 0, prefix).put(entry, TERM_END, entry.length - TERM_END);
    int trailer = key.capacity() - TRAILER_BYTES;
    return key.putShort(trailer, (short) (key.getShort(trailer) - (TERM_END - prefix))).array();
  }

  /// Returns the next primary keys in order, as points. After a fallback, returns one range of all
  /// remaining rows. Returns an empty list at the end.
  List<KeyRange> next(int count) {
    List<byte[]> found = new ArrayList<>();
    while (found.size() < count && !lists.isEmpty()) {
      if (spent > costLimit && last != null && found.isEmpty()) {
        lists.clear();
        return List.of(within.behind(last, false));
      } else if (ready.size() == lists.size()) {
        mergeNextRow(found);
      } else if (found.isEmpty()) {
        abandonDenseLists();
        refill();
      } else {
        break;
      }
    }
    spent += found.size() * AccessCosts.entry(false);
    return KeyRange.points(found);
  }

  private void mergeNextRow(List<byte[]> found) {
    byte[] row = ready.element().rows.element();
    int count = 0;
    boolean ended = false;
    while (!ready.isEmpty() && Arrays.equals(ready.element().rows.element(), row)) {
      Cursor list = ready.remove();
      list.rows.remove();
      list.passed++;
      count += list.suffices ? needed : 1;
      if (!list.rows.isEmpty()) {
        ready.add(list);
      }
      ended |= list.rows.isEmpty() && list.rest == null;
    }
    if (count >= needed) {
      found.add(row);
    }
    last = row;
    if (ended) {
      removeExhausted();
    }
  }

  /// Removes the exhausted lists, and all term lists if too few remain for a match.
  private void removeExhausted() {
    lists.removeIf(list -> list.rows.isEmpty() && list.rest == null);
    if (termLists().size() < needed) {
      lists.removeIf(list -> !list.suffices);
      ready.removeIf(list -> !list.suffices);
    }
  }

  private List<Cursor> termLists() {
    return Lists.filter(lists, list -> !list.suffices);
  }

  /// Abandons a list that costs more to read than the rows it could eliminate, and assumes that all
  /// rows have its term. Every matching row is in one of the k + 1 sparsest lists, where k is the
  /// number of terms that a row may lack.
  private void abandonDenseLists() {
    List<Cursor> sparseFirst = new ArrayList<>(termLists());
    sparseFirst.sort(Comparator.comparingLong(list -> list.passed));
    int sparse = Math.max(0, sparseFirst.size() - needed + 1);
    long rowsMax = sparseFirst.subList(0, sparse).stream().mapToLong(list -> list.passed).sum();
    for (Cursor list : sparseFirst.subList(sparse, sparseFirst.size())) {
      if (list.passed >= FIRST_PAGE / 2.0 + rowsMax * AccessCosts.entry(false)) {
        lists.remove(list);
        ready.remove(list);
        needed--;
      }
    }
    removeExhausted();
  }

  /// Refills all lists whose buffers are low in one request, so that they do not run empty one
  /// after another.
  private void refill() {
    int each = Math.clamp(BUFFERED_MAX / Math.max(1, lists.size()), 1, pageRows);
    List<Cursor> low =
        lists.stream()
            .filter(list -> list.rest != null && list.rows.size() <= each / 2)
            .limit(StorageReads.RANGES_MAX)
            .toList();
    if (low.isEmpty() || ready.size() == lists.size()) {
      return;
    }
    List<KeyRange> ranges = Lists.map(low, list -> Objects.requireNonNull(list.rest));
    List<RangePart> parts =
        transaction.scanAll(new RangesRequest(ranges, each * low.size(), each, false));
    for (int i = 0; i < low.size(); i++) {
      Cursor list = low.get(i);
      List<byte[]> entries = parts.get(i).keys();
      spent += entries.size();
      boolean wasEmpty = list.rows.isEmpty();
      entries.forEach(entry -> list.rows.add(row(entry)));
      list.rest =
          entries.size() < each
              ? parts.get(i).rest()
              : ranges.get(i).behind(entries.getLast(), false);
      if (wasEmpty && !entries.isEmpty()) {
        ready.add(list);
      }
    }
    pageRows = Math.min(Batch.ROWS, pageRows * 4);
    removeExhausted();
  }

  /// Returns a function that opens the scan in a transaction.
  ///
  /// @param ranges the ranges of the primary index
  /// @param costLimit the cost after which the search falls back to a full scan
  static Function<ScanAccess, EntrySource> opener(
      TermScan scan,
      List<KeyRange> ranges,
      long rowsMax,
      double costLimit,
      EvaluationContext context) {
    TermSearch search = TermSearch.of(scan.conditions(), context);
    if (search == null || ranges.isEmpty() || ranges.getFirst().end() == null) {
      return in ->
          new EntrySource(
              in,
              ranges,
              new EntrySource.RangeReadOptions(false, rowsMax, Integer.MAX_VALUE),
              null);
    }
    KeyRange within =
        ranges.size() == 1
            ? ranges.getFirst()
            : new KeyRange(ranges.getFirst().start(), ranges.getLast().end(), null);
    return in ->
        EntrySource.of(
            in, new Postings(in, scan.index().entries(), search, within, costLimit), rowsMax);
  }
}
