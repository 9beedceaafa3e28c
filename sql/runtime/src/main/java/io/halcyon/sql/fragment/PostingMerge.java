package io.halcyon.sql.fragment;

import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.Terms;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds rows through an inverted index, on the router or at a shard. It merges the terms' *posting
/// lists*, which are in primary key order, and counts how many lists contain each row (Zobel and
/// Moffat, "Inverted files for text search engines", 2006, section 4). The lists are read together,
/// a page of each, and each read seeks the first row that can still match. The result may contain
/// false positives, but no false negatives.
///
/// Not thread-safe.
public final class PostingMerge {
  /// The number of entries in the first read of each list.
  public static final int FIRST_PAGE = 128;

  /// The maximum number of buffered entries over all lists.
  private static final int BUFFERED_MAX = 8_192;

  /// The maximum number of lists in one read.
  private static final int READ_LISTS_MAX = 1_024;

  private static final int TERM_END = StoredKey.SQL_PREFIX_BYTES + 1 + Long.BYTES;

  /// Reads posting lists.
  public interface Reader {
    /// Returns a page of about `each` entries for each range.
    ///
    /// @param ranges ascending and disjoint
    List<LocalEntries.Page> read(List<KeyRange> ranges, int each);
  }

  private final EntryLayout index;
  private final KeyRange within;
  private final double rowCost;

  // The active lists in key order. Exhausted and abandoned lists are removed.
  private final List<Cursor> lists = new ArrayList<>();
  private final Queue<Cursor> ready =
      new PriorityQueue<>((a, b) -> Arrays.compareUnsigned(a.rows.element(), b.rows.element()));
  private int needed;
  private int pageRows = FIRST_PAGE;
  // All rows below this key have been merged, and so has the row with this key if `isLastMerged`.
  private byte[] position;
  private boolean isLastMerged;

  /// A cursor over one posting list.
  private static final class Cursor {
    private final byte[] prefix;
    // Whether this is the list of rows with too many terms. Every row in it is a candidate.
    private final boolean suffices;
    private final Deque<byte[]> rows = new ArrayDeque<>();
    private @Nullable KeyRange rest;
    private long passed;

    Cursor(byte[] prefix, boolean suffices) {
      this.prefix = prefix;
      this.suffices = suffices;
    }
  }

  /// @param within the range of primary keys to search
  /// @param rowCost what it costs to fetch and recheck a row, relative to reading an entry
  public PostingMerge(EntryLayout index, Lookup.Terms search, KeyRange within, double rowCost) {
    this.index = index;
    this.within = within;
    this.rowCost = rowCost;
    this.needed = search.needed();
    this.position = within.start();
    for (long term :
        Stream.concat(search.terms().stream(), Stream.of(Terms.MANY)).sorted().toList()) {
      Cursor list = new Cursor(prefixOf(term), term == Terms.MANY);
      list.rest = listOf(term);
      lists.add(list);
    }
  }

  private byte[] prefixOf(long term) {
    return index.prefix().appendInt8(term, KeyOrder.ASC_NULLS_LAST).toBytes();
  }

  /// Returns the part of a term's list that belongs to the searched rows.
  KeyRange listOf(long term) {
    byte[] prefix = prefixOf(term);
    return new KeyRange(
        bound(prefix, within.start()), bound(prefix, within.toBefore()), within.part());
  }

  /// Translates a primary key bound to the corresponding position in a term's list.
  private byte[] bound(byte[] term, byte[] ofRows) {
    int prefix = StoredKey.SQL_PREFIX_BYTES;
    if (ofRows.length < prefix || !Arrays.equals(ofRows, 0, prefix, within.start(), 0, prefix)) {
      return Objects.requireNonNull(StoredKey.prefixEnd(term));
    }
    return KeyRange.cut(
        ByteBuffer.allocate(term.length + ofRows.length - prefix)
            .put(term)
            .put(ofRows, prefix, ofRows.length - prefix)
            .array());
  }

  /// Returns the primary key of an entry's row. The two keys differ only in their prefix and in the
  /// shard key offset in the trailer.
  byte[] row(byte[] entry) {
    int prefix = StoredKey.SQL_PREFIX_BYTES;
    ByteBuffer key = ByteBuffer.allocate(entry.length - TERM_END + prefix);
    key.put(within.start(), 0, prefix).put(entry, TERM_END, entry.length - TERM_END);
    int trailer = key.capacity() - StoredKey.SQL_TRAILER_BYTES;
    return key.putShort(trailer, (short) (key.getShort(trailer) - (TERM_END - prefix))).array();
  }

  /// Returns the parts of the posting lists that may still be read.
  List<KeyRange> unreadLists() {
    return lists.stream().map(list -> list.rest).filter(Objects::nonNull).toList();
  }

  /// Returns the range of the rows that have not been merged; null if none of them can match.
  public @Nullable KeyRange rest() {
    if (lists.isEmpty()) {
      return null;
    }
    // The bound omits the trailer, which is greater in the row's entries.
    byte[] from =
        isLastMerged
            ? Objects.requireNonNull(
                StoredKey.prefixEnd(
                    Arrays.copyOf(position, position.length - StoredKey.SQL_TRAILER_BYTES)))
            : position;
    KeyRange rest = within.between(from, within.toBefore());
    return rest.isEmpty() ? null : rest;
  }

  /// Returns the next primary keys in order, as far as the entries that have been read tell.
  public List<byte[]> next(int count) {
    List<byte[]> found = new ArrayList<>();
    while (found.size() < count && !lists.isEmpty()) {
      if (ready.size() < lists.size()) {
        skipToCandidate();
        abandonDenseLists();
        if (ready.size() < lists.size() || lists.isEmpty()) {
          break;
        }
      }
      mergeNextRow(found);
    }
    return found;
  }

  /// Returns whether {@link #next} finds nothing more before a {@link #refill}.
  public boolean needsRefill() {
    return ready.size() < lists.size();
  }

  /// Returns whether a row can match although none of its entries has been read yet.
  public boolean mayMatchUnreadRows() {
    return lists.stream()
            .filter(list -> list.rest != null)
            .mapToLong(list -> list.suffices ? needed : 1)
            .sum()
        >= needed;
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
    position = row;
    isLastMerged = true;
    if (ended) {
      removeExhausted();
    }
  }

  /// Moves all lists past the rows that too many of them are known to lack. A serializable
  /// transaction has no phantoms there: it has read the gaps of those lists, and a row that comes
  /// to match needs an entry in one of them.
  private void skipToCandidate() {
    for (byte[] candidate = firstCandidate();
        Arrays.compareUnsigned(candidate, position) > 0;
        candidate = firstCandidate()) {
      position = candidate;
      isLastMerged = false;
      ready.clear();
      for (Cursor list : lists) {
        skipToPosition(list);
        if (!list.rows.isEmpty()) {
          ready.add(list);
        }
      }
      removeExhausted();
    }
  }

  /// Returns a lower bound on the next row that matches.
  private byte[] firstCandidate() {
    List<Cursor> lowestFirst = new ArrayList<>(lists);
    lowestFirst.sort(Comparator.comparing(this::lowerBound, Arrays::compareUnsigned));
    int count = 0;
    for (Cursor list : lowestFirst) {
      count += list.suffices ? needed : 1;
      if (count >= needed) {
        return lowerBound(list);
      }
    }
    return position;
  }

  private byte[] lowerBound(Cursor list) {
    return list.rows.isEmpty() ? position : list.rows.element();
  }

  private void skipToPosition(Cursor list) {
    while (!list.rows.isEmpty() && Arrays.compareUnsigned(list.rows.element(), position) < 0) {
      list.rows.remove();
      list.passed++;
    }
    KeyRange rest = list.rest;
    if (rest != null && list.rows.isEmpty()) {
      byte[] from = bound(list.prefix, position);
      if (Arrays.compareUnsigned(from, rest.start()) > 0) {
        rest = rest.between(from, rest.toBefore());
        list.rest = rest.isEmpty() ? null : rest;
      }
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
      if (list.passed >= FIRST_PAGE / 2.0 + rowsMax * rowCost) {
        lists.remove(list);
        ready.remove(list);
        needed--;
      }
    }
    removeExhausted();
  }

  /// Refills all lists whose buffers are low in one read, so that they do not run empty one after
  /// another. Returns the number of entries read.
  public int refill(Reader reader) {
    int each = Math.clamp(BUFFERED_MAX / Math.max(1, lists.size()), 1, pageRows);
    List<Cursor> low =
        lists.stream()
            .filter(list -> list.rest != null && list.rows.size() <= each / 2)
            .limit(READ_LISTS_MAX)
            .toList();
    List<LocalEntries.Page> pages =
        reader.read(Lists.map(low, list -> Objects.requireNonNull(list.rest)), each);
    int read = 0;
    for (int i = 0; i < low.size(); i++) {
      Cursor list = low.get(i);
      List<byte[]> entries = pages.get(i).keys();
      read += entries.size();
      boolean wasEmpty = list.rows.isEmpty();
      entries.forEach(entry -> list.rows.add(row(entry)));
      list.rest = pages.get(i).rest();
      if (wasEmpty && !entries.isEmpty()) {
        ready.add(list);
      }
    }
    pageRows = Math.min(Batch.ROWS, pageRows * 4);
    removeExhausted();
    return read;
  }
}
