package io.halcyon.sql.storage;

import io.halcyon.sql.encoding.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads keys at a transaction's snapshot. The reads see the transaction's own writes.
public interface StorageReads {
  /// The maximum number of ranges in one read.
  int RANGES_MAX = 1_024;

  /// Returns the values of keys, in the same order; null for an absent key.
  List<byte @Nullable []> get(List<byte[]> keys);

  /// Like {@link #get}, for index entries whose rows are read next.
  List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint rows);

  /// Returns the value of a key; null if it is absent. The commit validates the read at every
  /// isolation level.
  byte @Nullable [] getValidated(byte[] key);

  /// Like {@link #get}, but the read is not validated: the transaction may commit, and its snapshot
  /// may advance, even if the keys have changed since.
  List<byte @Nullable []> peek(List<byte[]> keys);

  /// Returns a page of a range, in key order or, if `reverse`, in descending order.
  ScanPage scan(ScanRequest request);

  /// Returns a page of each of several ranges, like {@link #scan}, with one request per shard.
  ///
  /// @return a part for each range; a range that exceeds the limit is returned unread, as its own
  ///   rest
  List<RangePart> scanAll(RangesRequest request);

  /// Returns the timestamp of the snapshot; 0 before the first read.
  long readTimestamp();

  /// A hint that the next {@link #get} requests the rows of the index entries being read, so that
  /// shards can send them along. It changes no result.
  ///
  /// @param mapping an encoded {@link io.halcyon.sql.encoding.RowKeyMapping}
  /// @param rowsMax the number of leading entries whose rows are needed
  record RowHint(byte[] mapping, int rowsMax) {}

  /// A range to read.
  ///
  /// @param range not a single key
  /// @param limit the maximum number of rows; 0 only asks whether there are any
  /// @param run how many consecutive rows are expected on one shard; it changes no result
  record ScanRequest(KeyRange range, int limit, boolean reverse, @Nullable RowHint rows, int run) {
    /// @param part as in {@link KeyRange}
    public ScanRequest(
        byte[] start, byte[] end, byte @Nullable [] part, int limit, boolean reverse) {
      this(new KeyRange(start, end, part), limit, reverse, null, 0);
    }

    /// Returns the inclusive start.
    public byte[] start() {
      return range.start();
    }

    /// Returns the exclusive end.
    public byte[] end() {
      return range.toBefore();
    }
  }

  /// A page of a range.
  ///
  /// @param more whether there may be more rows: continue after the last key, or before it in a
  ///   reverse scan
  record ScanPage(List<byte[]> keys, List<byte[]> values, boolean more) {}

  /// Ranges to read.
  ///
  /// @param ranges disjoint ranges in key order or, if `reverse`, in descending order; at most
  ///   {@link #RANGES_MAX}, and no single keys
  /// @param limit the approximate number of rows to return from this call
  /// @param limitEach the total number of rows needed from each range; a range that arrives in
  ///   several parts may return more
  record RangesRequest(
      List<KeyRange> ranges, int limit, int limitEach, boolean reverse, @Nullable RowHint rows) {
    public RangesRequest(List<KeyRange> ranges, int limit, int limitEach, boolean reverse) {
      this(ranges, limit, limitEach, reverse, null);
    }
  }

  /// A page of one of several ranges.
  ///
  /// @param rest the unread remainder of the range; null if there is none
  record RangePart(List<byte[]> keys, List<byte[]> values, @Nullable KeyRange rest) {}
}
