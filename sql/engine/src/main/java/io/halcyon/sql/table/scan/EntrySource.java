package io.halcyon.sql.table.scan;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.access.AccessCosts;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.encoding.BlockLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.LockingReads;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageReads.RangePart;
import io.halcyon.sql.storage.StorageReads.RangesRequest;
import io.halcyon.sql.storage.StorageReads.RowHint;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import io.halcyon.sql.value.Batch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads the index entries in a list of key ranges, a page at a time. Points and short ranges are
/// batched into one request; long ranges are read one after another. Pages start small and grow, so
/// a consumer that stops early causes few reads. Owned by one thread.
public final class EntrySource {
  private static final int FIRST_PAGE = 128;
  private static final int LONG_PAGE_ROWS_MAX = 8 * Batch.ROWS;
  private static final long LONG_PAGE_BYTES_MAX = 1 << 20;

  /// A page of entries. The entries of one range are in ascending or descending key order.
  ///
  /// @param lock the lock that was taken on the entries; null if none
  public record Page(List<byte[]> keys, List<byte[]> values, @Nullable RowLock lock) {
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

    /// Returns the entries after the first `count`; null if there are none.
    @Nullable Page after(int count) {
      return count == keys.size()
          ? null
          : new Page(keys.subList(count, keys.size()), values.subList(count, keys.size()), lock);
    }
  }

  /// Options for reading ranges.
  ///
  /// @param reverse whether to scan backwards
  /// @param rowsMax how many entries the consumer is expected to take
  /// @param rowsEach how many leading entries of each range are needed; more may be returned
  public record RangeReadOptions(boolean reverse, long rowsMax, int rowsEach) {
    public static final RangeReadOptions ALL =
        new RangeReadOptions(false, Long.MAX_VALUE, Integer.MAX_VALUE);
  }

  private final ScanAccess transaction;
  private final Deque<KeyRange> remaining;
  private final RangeReadOptions options;
  private final @Nullable RowLock lock;
  private @Nullable Postings postings;
  private @Nullable BlockReader blockReader;
  private DoubleSupplier density = () -> 1;
  private @Nullable RangeQuota quota;
  private Predicate<KeyRange> delegates = _ -> false;
  private long delegatesAfter = Long.MAX_VALUE;
  private @Nullable KeyRange delegated;
  private boolean peeks;
  private boolean hasLongPages;
  private int longRows = AccessCosts.LONG_ROWS;
  private @Nullable Runnable beforeFirstRead;
  private @Nullable RowHint hint;
  private int pageRows;
  private int pointsMax = Batch.ROWS;
  // The number of rows read from the first remaining range.
  private int rangeRows;
  // The number of rows read from all ranges.
  private long rows;
  private long finished;

  /// @param ranges the ranges, in reading order
  /// @param lock the lock to take on points as they are read, which returns their newest versions;
  ///   null for none
  public EntrySource(
      ScanAccess transaction,
      List<KeyRange> ranges,
      RangeReadOptions options,
      @Nullable RowLock lock) {
    this.transaction = transaction;
    this.remaining = new ArrayDeque<>(ranges);
    this.options = options;
    this.lock = lock;
    // A query that lists many values is likely to consume the rows of all of them.
    int first = ranges.size() < FIRST_PAGE ? FIRST_PAGE : Batch.ROWS;
    this.pageRows = (int) Math.min(options.rowsMax(), first);
  }

  /// Returns a source of the rows that an inverted index search finds, in primary key order.
  static EntrySource of(ScanAccess transaction, Postings postings, long rowsMax) {
    EntrySource rows =
        new EntrySource(
            transaction, List.of(), new RangeReadOptions(false, rowsMax, Integer.MAX_VALUE), null);
    rows.postings = postings;
    return rows;
  }

  /// Makes this source read points without adding them to the read set that the commit validates.
  EntrySource peeking() {
    peeks = true;
    return this;
  }

  /// Sets the estimate of how dense the keys in blocks are; see {@link BlockReader}.
  EntrySource expecting(DoubleSupplier keyDensity) {
    density = keyDensity;
    return this;
  }

  /// Lets the pages of a long range of small entries grow beyond {@link Batch#ROWS}, if the
  /// consumer is expected to take all entries.
  void allowLongPages() {
    hasLongPages = options.rowsMax() == Long.MAX_VALUE;
  }

  /// Skips the small first pages, because the consumer is known to take the expected entries.
  void startWithFullPages() {
    pageRows = (int) Math.min(options.rowsMax(), Batch.ROWS);
  }

  /// Makes the ranges count as long before any of their entries has been read.
  void expectLongRanges() {
    longRows = 0;
  }

  /// Sets an action that runs just before the first entry is requested, if any is.
  void beforeFirstRead(Runnable action) {
    beforeFirstRead = action;
  }

  /// Sets the hint about the table rows that will be fetched for later pages; null if they are
  /// unknown.
  void hint(@Nullable RowHint wanted) {
    hint = wanted;
  }

  /// Makes this source leave each range once the consumer has counted enough matches in it.
  void limitBy(RangeQuota matches) {
    quota = matches;
  }

  /// Makes this source pause, by returning null, at the remainder of a long range or search. The
  /// consumer must {@linkplain #takeDelegated take} it, and may then continue.
  ///
  /// @param atShards whether the shards can read a remainder
  /// @param entries how many entries of a range are read first
  void delegateIfLong(Predicate<KeyRange> atShards, int entries) {
    if (postings == null) {
      delegates = atShards;
      delegatesAfter = entries;
    } else {
      postings.delegateIfLong(atShards, options.rowsMax() == Long.MAX_VALUE);
    }
  }

  /// Returns and clears the remainder at which this source has paused; null if it has not.
  @Nullable KeyRange takeDelegated() {
    KeyRange range = postings == null ? delegated : postings.takeDelegated();
    delegated = null;
    return range;
  }

  /// Makes this source read a remainder that the shards could not, and delegate no other.
  void takeBack(KeyRange rest) {
    restoreRemainder(rest);
    delegatesAfter = Long.MAX_VALUE;
  }

  /// Ranges that are read together are delegated only if they are much longer than a page, and none
  /// is if the next page should satisfy the consumer.
  private boolean shouldDelegate(KeyRange rest) {
    long expected = options.rowsMax() - rows;
    return rangeRows >= delegatesAfter
        && rest.end() != null
        && (remaining.size() == 1 || rangeRows > 2 * Batch.ROWS)
        && (expected <= 0 || expected > Batch.ROWS)
        && delegates.test(rest);
  }

  private int rowsEach() {
    return quota == null ? options.rowsEach() : quota.entriesEach();
  }

  private void dropSatisfiedRanges() {
    RangeQuota matches = quota;
    while (matches != null && !remaining.isEmpty() && matches.isMet(remaining.getFirst())) {
      skipRemainder();
    }
  }

  private boolean hasMore() {
    dropSatisfiedRanges();
    if (remaining.isEmpty() && quota != null) {
      remaining.addAll(quota.nextRound());
    }
    if (remaining.isEmpty() && postings != null) {
      remaining.addAll(postings.next(pageRows));
      pageRows = Math.min(Batch.ROWS, pageRows * 4);
    }
    if (!remaining.isEmpty() && shouldDelegate(remaining.getFirst())) {
      delegated = remaining.getFirst();
      skipRemainder();
    }
    return delegated == null && !remaining.isEmpty();
  }

  /// Returns the next non-empty page; null at the end.
  public @Nullable Page next() {
    Runnable first = beforeFirstRead;
    if (first != null) {
      beforeFirstRead = null;
      first.run();
    }
    while (hasMore()) {
      Page page = remaining.getFirst().end() == null ? points() : ranges();
      if (!page.keys().isEmpty()) {
        return page;
      }
    }
    return null;
  }

  /// Returns the unread part of a long range if shards can evaluate it; otherwise null.
  @Nullable KeyRange pushableRemainder() {
    return options.reverse() ? null : longRemainder();
  }

  /// As {@link #pushableRemainder}, in either direction.
  @Nullable KeyRange longRemainder() {
    dropSatisfiedRanges();
    KeyRange rest = remaining.peekFirst();
    return rest != null
            && rest.end() != null
            && (rangeRows >= longRows || beginsWithManyDeletions(rest))
            && transaction.canScanAtShards(rest)
        ? rest
        : null;
  }

  /// An ordinary read would fetch all the deleted rows before it finds that the range is long.
  private boolean beginsWithManyDeletions(KeyRange range) {
    int many = AccessCosts.LONG_ROWS;
    return options.rowsMax() > many
        && transaction.writeCount() >= many
        && transaction.writesIn(range, 2 * many, PushdownScan.SEGMENT_BYTES_MAX).writes().stream()
                .filter(write -> write.value() == null)
                .count()
            >= many;
  }

  /// Skips the range that {@link #pushableRemainder} returned, because the caller reads it.
  void skipRemainder() {
    remaining.removeFirst();
    rangeRows = 0;
  }

  /// Replaces the range that {@link #longRemainder} returned with what the caller has left of it.
  ///
  /// @param taken the number of rows that the caller has found before `rest`
  void replaceRemainder(@Nullable KeyRange rest, long taken) {
    rows += taken;
    pageRows = Math.clamp(options.rowsMax() - rows, FIRST_PAGE, Batch.ROWS);
    if (rest == null) {
      skipRemainder();
    } else {
      remaining.removeFirst();
      remaining.addFirst(rest);
    }
  }

  /// Undoes {@link #skipRemainder}.
  void restoreRemainder(KeyRange rest) {
    remaining.addFirst(rest);
  }

  private Page points() {
    List<byte[]> wanted = new ArrayList<>();
    for (KeyRange point : remaining) {
      if (wanted.size() == pointsMax || point.end() != null) {
        break;
      }
      wanted.add(point.start());
    }
    List<byte @Nullable []> found = readFirst(wanted, lock, hint);
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    for (int i = 0; i < found.size(); i++) {
      remaining.removeFirst();
      byte[] value = found.get(i);
      if (value != null) {
        keys.add(wanted.get(i));
        values.add(value);
      }
    }
    return new Page(keys, values, lock);
  }

  /// Returns the values of as many leading keys as fit in memory, and of at least one.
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

  /// Returns the values of keys, with null for an absent key. A locking read returns the newest
  /// versions.
  public static List<byte @Nullable []> read(
      LockingReads transaction, List<byte[]> keys, @Nullable RowLock lock) {
    return lock == null
        ? transaction.get(keys)
        : transaction.lock(keys, lock.strength(), lock.policy()).values();
  }

  /// The same for table rows. Absent rows are not locked.
  private List<byte @Nullable []> read(List<byte[]> keys, @Nullable RowLock locking) {
    if (locking != null) {
      return transaction.lockRows(keys, locking).values();
    }
    return peeks ? transaction.peek(keys) : transaction.get(keys);
  }

  private Page ranges() {
    int count = Math.min(rangesPerPage(), remaining.size());
    Page page = count == 1 ? range(remaining.removeFirst()) : ranges(count);
    rows += page.keys().size();
    // A consumer that reads more than expected may read much more.
    long expected = rows < options.rowsMax() ? options.rowsMax() : Long.MAX_VALUE;
    pageRows = Math.clamp(expected, 1, Math.min(rowsMaxAfter(page), pageRows * 4));
    return page;
  }

  /// Returns the limit of the next page. A long page at most doubles the rows that have been read.
  private int rowsMaxAfter(Page page) {
    if (!hasLongPages || remaining.size() != 1 || rangeRows <= Batch.ROWS) {
      return Batch.ROWS;
    }
    long fitting = LONG_PAGE_BYTES_MAX * page.keys().size() / Math.max(1, page.bytes());
    return Math.clamp(Math.min(rangeRows, fitting), Batch.ROWS, LONG_PAGE_ROWS_MAX);
  }

  /// Estimates from the ranges read so far how many ranges fill one page.
  private int rangesPerPage() {
    long expected =
        rows == 0
            ? Math.max(pageRows, FIRST_PAGE + finished)
            : Math.ceilDiv(Batch.ROWS * finished, rows);
    return Math.clamp(expected, 1, StorageReads.RANGES_MAX);
  }

  private Page range(KeyRange range) {
    int most = Math.min(pageRows, rowsEach());
    ScanPage page =
        range.blocks() == BlockLayout.NONE || ShardLookup.isOnOneShard(range)
            ? transaction.scan(new ScanRequest(range, most, options.reverse(), hint, 0))
            : blockReader().read(range, most, options.reverse(), hint);
    if (page.more() && page.keys().size() < rowsEach()) {
      remaining.addFirst(range.behind(page.keys().getLast(), options.reverse()));
      rangeRows += page.keys().size();
    } else {
      if (page.more()) {
        postpone(range, page.keys());
      }
      finished++;
      rangeRows = 0;
    }
    return new Page(page.keys(), page.values(), null);
  }

  /// Leaves a range after its share of entries. A quota may ask for the rest later.
  private void postpone(KeyRange range, List<byte[]> read) {
    if (quota != null) {
      quota.postpone(range.behind(read.getLast(), options.reverse()));
    }
  }

  private BlockReader blockReader() {
    if (blockReader == null) {
      blockReader = new BlockReader(transaction::scan, density.getAsDouble());
    }
    return blockReader;
  }

  private Page ranges(int count) {
    List<KeyRange> ranges = new ArrayList<>(count);
    while (ranges.size() < count) {
      ranges.add(remaining.removeFirst());
    }
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    List<KeyRange> rests = new ArrayList<>();
    Iterator<KeyRange> asked = ranges.iterator();
    for (RangePart part :
        transaction.scanAll(
            new RangesRequest(ranges, pageRows, rowsEach(), options.reverse(), hint))) {
      KeyRange range = asked.next();
      keys.addAll(part.keys());
      values.addAll(part.values());
      if (part.rest() != null) {
        rangeRows = rests.isEmpty() ? part.keys().size() : rangeRows;
        rests.add(part.rest());
      } else if (part.keys().size() >= rowsEach()) {
        postpone(range, part.keys());
      }
    }
    rangeRows = rests.isEmpty() ? 0 : rangeRows;
    finished += ranges.size() - rests.size();
    rests.reversed().forEach(remaining::addFirst);
    return new Page(keys, values, null);
  }
}
