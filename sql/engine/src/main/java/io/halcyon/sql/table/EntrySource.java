package io.halcyon.sql.table;

import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.StorageTransaction.RangePart;
import io.halcyon.sql.storage.StorageTransaction.RangesRequest;
import io.halcyon.sql.storage.StorageTransaction.RowHint;
import io.halcyon.sql.storage.StorageTransaction.ScanPage;
import io.halcyon.sql.storage.StorageTransaction.ScanRequest;
import io.halcyon.sql.value.Batch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the entries of ranges of keys, a page at a time: points, or short ranges, many at once,
/// and long ones one after the other. Pages grow, so that who takes little has read little. Owned
/// by one thread.
final class EntrySource {
  private static final int FIRST_PAGE = 128;

  /// A range that has had so many rows is long.
  static final int LONG_ROWS = 600;

  /// Entries. Those of one range are in the order of their keys or against it.
  ///
  /// @param lock how they are locked; null if they are not
  record Page(List<byte[]> keys, List<byte[]> values, @Nullable RowLock lock) {
    long bytes() {
      long bytes = 0;
      for (int i = 0; i < keys.size(); i++) {
        bytes += keys.get(i).length + values.get(i).length;
      }
      return bytes;
    }

    Page first(int count) {
      return count == keys.size()
          ? this
          : new Page(keys.subList(0, count), values.subList(0, count), lock);
    }

    /// Returns what comes after so many entries; null if nothing does.
    @Nullable Page after(int count) {
      return count == keys.size()
          ? null
          : new Page(keys.subList(count, keys.size()), values.subList(count, keys.size()), lock);
    }
  }

  /// How ranges are read.
  ///
  /// @param reverse whether from their ends
  /// @param rowsMax how many entries are expected to be taken
  /// @param rowsEach the first so many of each range are wanted; more may come
  record Manner(boolean reverse, long rowsMax, int rowsEach) {
    static final Manner ALL = new Manner(false, Long.MAX_VALUE, Integer.MAX_VALUE);
  }

  private final StorageTransaction transaction;
  private final Deque<KeyRange> left;
  private final Manner manner;
  private final @Nullable RowLock lock;
  private @Nullable Postings postings;
  private boolean peeks;
  private @Nullable RowHint hint;
  private int pageRows;
  private int pointsMax = Batch.ROWS;
  // Of the first of those that are left.
  private int rangeRows;
  // Just behind the first key of that one's last page, if this was of it alone.
  private byte @Nullable [] lastPage;
  // Of all ranges.
  private long rows;
  private long finished;

  /// @param ranges in the order in which they are read
  /// @param lock how points are locked when they are read, so that it is their newest versions that
  ///   are; null if they are not
  EntrySource(
      StorageTransaction transaction,
      List<KeyRange> ranges,
      Manner manner,
      @Nullable RowLock lock) {
    this.transaction = transaction;
    this.left = new ArrayDeque<>(ranges);
    this.manner = manner;
    this.lock = lock;
    // Who names many values will take the rows of all of them.
    int first = ranges.size() < FIRST_PAGE ? FIRST_PAGE : Batch.ROWS;
    this.pageRows = (int) Math.min(manner.rowsMax(), first);
  }

  /// Returns the source of the rows that an inverted index leads to, in the order of their keys.
  static EntrySource of(StorageTransaction transaction, Postings postings, long rowsMax) {
    EntrySource rows =
        new EntrySource(
            transaction, List.of(), new Manner(false, rowsMax, Integer.MAX_VALUE), null);
    rows.postings = postings;
    return rows;
  }

  /// Makes it read points without the commit checking them.
  EntrySource peeking() {
    peeks = true;
    return this;
  }

  /// Says which rows will be read for each page from now on; null if that is not known.
  void hint(@Nullable RowHint wanted) {
    hint = wanted;
  }

  private boolean hasMore() {
    if (left.isEmpty() && postings != null) {
      left.addAll(postings.next(pageRows));
      pageRows = Math.min(Batch.ROWS, pageRows * 4);
    }
    return !left.isEmpty();
  }

  /// Returns more entries, at least one; null when there are no more.
  @Nullable Page next() {
    while (hasMore()) {
      Page page = left.getFirst().end() == null ? points() : ranges();
      if (!page.keys().isEmpty()) {
        return page;
      }
    }
    return null;
  }

  /// Returns what has not been read yet of a range that has turned out to be long, up to where the
  /// transaction has written; null if there is no such stretch, which shards could read.
  @Nullable KeyRange longRest() {
    if (rangeRows < LONG_ROWS || manner.reverse() || left.isEmpty()) {
      return null;
    }
    KeyRange rest = left.getFirst();
    // After a write in the last page the next one is probably near: too near to be worth it.
    byte[] since = lastPage == null ? rest.start() : lastPage;
    byte[] end = transaction.knownToShardsUpTo(since, rest.toBefore());
    return Arrays.compareUnsigned(end, rest.start()) <= 0
        ? null
        : new KeyRange(rest.start(), end, rest.part());
  }

  /// Somebody else reads what {@link #longRest} has returned. What is behind that has to turn out
  /// long anew.
  void skip(KeyRange stretch) {
    KeyRange rest = left.removeFirst();
    if (!Arrays.equals(stretch.end(), rest.end())) {
      left.addFirst(new KeyRange(stretch.toBefore(), rest.end(), rest.part()));
    }
    rangeRows = 0;
  }

  private Page points() {
    List<byte[]> wanted = new ArrayList<>();
    for (KeyRange point : left) {
      if (wanted.size() == pointsMax || point.end() != null) {
        break;
      }
      wanted.add(point.start());
    }
    List<byte @Nullable []> found = readFirst(wanted, lock, hint);
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    for (int i = 0; i < found.size(); i++) {
      left.removeFirst();
      byte[] value = found.get(i);
      if (value != null) {
        keys.add(wanted.get(i));
        values.add(value);
      }
    }
    return new Page(keys, values, lock);
  }

  /// Returns the values of the first of some keys, of one at least: of as many as can be held.
  List<byte @Nullable []> readFirst(List<byte[]> keys, @Nullable RowLock locking) {
    return readFirst(keys, locking, null);
  }

  private List<byte @Nullable []> readFirst(
      List<byte[]> keys, @Nullable RowLock locking, @Nullable RowHint ofEntries) {
    while (true) {
      int count = Math.min(pointsMax, keys.size());
      try {
        List<byte[]> first = keys.subList(0, count);
        return ofEntries == null || locking != null || peeks
            ? read(first, locking)
            : transaction.getEntries(first, ofEntries);
      } catch (SqlError e) {
        if (count == 1 || !e.sqlState().equals(SqlState.OUT_OF_MEMORY)) {
          throw e;
        }
        pointsMax = Math.ceilDiv(count, 8);
      }
    }
  }

  /// Returns the values of keys, null where there is none: the newest ones, if they are locked.
  static List<byte @Nullable []> read(
      StorageTransaction transaction, List<byte[]> keys, @Nullable RowLock lock) {
    return lock == null
        ? transaction.get(keys)
        : transaction.lock(keys, lock.strength(), lock.policy()).values();
  }

  /// The same for rows, of which absent ones are not locked.
  private List<byte @Nullable []> read(List<byte[]> keys, @Nullable RowLock locking) {
    if (locking != null) {
      return transaction.lock(keys, locking.strength(), locking.policy(), true).values();
    }
    return peeks ? transaction.peek(keys) : transaction.get(keys);
  }

  private Page ranges() {
    int count = Math.min(together(), left.size());
    Page page = count == 1 ? range(left.removeFirst()) : ranges(count);
    rows += page.keys().size();
    // Who asks for more than was expected may want many more.
    long expected = rows < manner.rowsMax() ? manner.rowsMax() : Long.MAX_VALUE;
    pageRows = Math.clamp(expected, 1, Math.min(Batch.ROWS, pageRows * 4));
    return page;
  }

  /// Returns how many ranges have about the rows of a page, by those that were read.
  private int together() {
    long expected =
        rows == 0
            ? Math.max(pageRows, FIRST_PAGE + finished)
            : Math.ceilDiv(Batch.ROWS * finished, rows);
    return Math.clamp(expected, 1, StorageTransaction.RANGES_MAX);
  }

  private Page range(KeyRange range) {
    int most = Math.min(pageRows, manner.rowsEach());
    ScanPage page =
        transaction.scan(
            new ScanRequest(
                range.start(), range.toBefore(), range.part(), most, manner.reverse(), hint));
    if (page.more() && page.keys().size() < manner.rowsEach()) {
      left.addFirst(range.behind(page.keys().getLast(), manner.reverse()));
      rangeRows += page.keys().size();
      lastPage = range.behind(page.keys().getFirst(), false).start();
    } else {
      finished++;
      rangeRows = 0;
    }
    return new Page(page.keys(), page.values(), null);
  }

  private Page ranges(int count) {
    List<KeyRange> ranges = new ArrayList<>(count);
    while (ranges.size() < count) {
      ranges.add(left.removeFirst());
    }
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    List<KeyRange> rests = new ArrayList<>();
    for (RangePart part :
        transaction.scanAll(
            new RangesRequest(ranges, pageRows, manner.rowsEach(), manner.reverse(), hint))) {
      keys.addAll(part.keys());
      values.addAll(part.values());
      if (part.rest() != null) {
        rangeRows = rests.isEmpty() ? part.keys().size() : rangeRows;
        rests.add(part.rest());
      }
    }
    rangeRows = rests.isEmpty() ? 0 : rangeRows;
    lastPage = null;
    finished += ranges.size() - rests.size();
    rests.reversed().forEach(left::addFirst);
    return new Page(keys, values, null);
  }
}
