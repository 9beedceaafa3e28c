package io.halcyon.txn.cache;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.Span;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The timestamp cache of a shard's leader in one term. Its memory is bounded.
///
/// Point reads are stored by key hash in a fixed-size array. Colliding keys share the greatest
/// timestamp, which is conservative. Reads of a short prefix are hashed too ({@link PrefixReads}).
/// Other range reads are stored in a bounded list, and evicted ranges move to {@link
/// ReadIntervals}. A recorded read is therefore never lost; it only becomes coarser. (Hekaton and
/// CockroachDB keep exact intervals in a paged skip list. Hashed points are cheaper, and no
/// workload can make them grow.)
///
/// Each slot stores its greatest timestamp with the reader, and the greatest timestamp of any other
/// reader, so that a transaction is not pushed by its own reads.
///
/// Thread-safe: any thread may record a read.
public final class TimestampCache implements ReadCache {
  private static final int INTERVALS_PER_RANGE = 16;
  private static final int POINT_SLOTS_PER_PREFIX_SLOT = 4;

  /// @param cumulative summarizes this read and all range reads recorded before it
  private record RangeRead(
      Span span, long readAt, @Nullable Owner reader, ReadTimestamps cumulative) {}

  private final long[] greatest;
  private final long[] greatestOfOthers;
  private final @Nullable Owner[] readers;
  private final Deque<RangeRead> ranges = new ArrayDeque<>();
  private final int rangesMax;
  private final ReadIntervals older;
  private final PrefixReads prefixes;
  private final long lowWaterMark;

  /// @param slots the number of slots for point reads; a power of two
  /// @param rangesMax the maximum number of ranges stored exactly
  /// @param lowWater the term's low-water mark; every key counts as read at this timestamp
  public TimestampCache(int slots, int rangesMax, long lowWater) {
    if (Integer.bitCount(slots) != 1 || rangesMax < 1) {
      throw new IllegalArgumentException("slots must be a power of two, ranges at least one");
    }
    this.greatest = new long[slots];
    this.greatestOfOthers = new long[slots];
    this.readers = new Owner[slots];
    this.rangesMax = rangesMax;
    this.older = new ReadIntervals(INTERVALS_PER_RANGE * rangesMax);
    this.prefixes = new PrefixReads(Math.max(1, slots / POINT_SLOTS_PER_PREFIX_SLOT));
    this.lowWaterMark = lowWater;
  }

  @Override
  public synchronized void recordRead(Key key, long readAt, @Nullable Owner reader) {
    int slot = slot(key);
    Owner before = readers[slot];
    if (reader != null && reader.equals(before)) {
      greatest[slot] = Math.max(greatest[slot], readAt);
    } else if (readAt > greatest[slot]) {
      greatestOfOthers[slot] = greatest[slot];
      greatest[slot] = readAt;
      readers[slot] = reader;
    } else {
      greatestOfOthers[slot] = Math.max(greatestOfOthers[slot], readAt);
    }
  }

  @Override
  public synchronized void recordRead(Span span, long readAt, @Nullable Owner reader) {
    if (span.isPoint()) {
      recordRead(span.start(), readAt, reader);
      return;
    }
    if (PrefixReads.isShortPrefix(span)) {
      prefixes.recordRead(span.start().bytes(), readAt, reader);
      return;
    }
    RangeRead newest = ranges.peekLast();
    long at = readAt;
    if (newest != null && newest.span.equals(span) && Objects.equals(newest.reader, reader)) {
      at = Math.max(ranges.removeLast().readAt, readAt);
    }
    ranges.addLast(
        new RangeRead(
            span,
            at,
            reader,
            (newest == null ? ReadTimestamps.NONE : newest.cumulative).merge(at, reader)));
    if (ranges.size() > rangesMax) {
      RangeRead oldest = ranges.removeFirst();
      older.recordRead(oldest.span, oldest.readAt, oldest.reader);
    }
  }

  @Override
  public synchronized long latest(Key key, Owner writer, long atLeast) {
    int slot = slot(key);
    long ofPoints = writer.equals(readers[slot]) ? greatestOfOthers[slot] : greatest[slot];
    long latest = prefixes.latest(key, writer, Math.max(atLeast, Math.max(lowWaterMark, ofPoints)));
    for (RangeRead range : ranges.reversed()) {
      // A transaction that has read many ranges must not scan all of them for each key it writes.
      if (range.cumulative.isAtMost(latest, writer)) {
        break;
      }
      if (range.readAt > latest && !writer.equals(range.reader) && range.span.contains(key)) {
        latest = range.readAt;
      }
    }
    return older.latest(key, writer, latest);
  }

  private int slot(Key key) {
    return key.hashCode() & (greatest.length - 1);
  }
}
