package io.halcyon.raftstorage.engine.read;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.HistoryEntry;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Looks up the superseded versions of a key.
///
/// A lookup costs one native iterator, and one seek per bucket from the timestamp's bucket to the
/// one that has the key. Empty buckets are skipped.
public final class HistoryLookup {
  private final Database database;

  public HistoryLookup(Database database) {
    this.database = database;
  }

  /// Returns the version of `key` with the lowest superseded timestamp above `ts`, or null. It is
  /// the only superseded version that can have been current at `ts`.
  ///
  /// @param maxTimestamp greatest timestamp in the store; no bucket lies above it
  public @Nullable HistoryEntry firstSupersededAfter(byte[] key, long ts, long maxTimestamp) {
    if (ts >= maxTimestamp || ts == HlcTimestamp.MAX_PACKED) {
      return null;
    }
    long from = ts + 1;
    int bucket = Layout.bucket(from);
    int lastBucket = Layout.bucket(maxTimestamp);
    try (BoundedIterator iterator =
        new BoundedIterator(database, ColumnFamily.HISTORY, null, Layout.bucketKey(bucket), null)) {
      byte[] target = Layout.historyKey(key, 0, key.length, bucket, from);
      while (iterator.seek(target)) {
        int found = Layout.historyBucket(iterator.keyBuffer());
        if (found == bucket && sameKey(iterator, target)) {
          return new HistoryEntry(
              Layout.historySuperseded(iterator.keyBuffer(), iterator.keyLength()),
              iterator.value());
        }
        bucket = found == bucket ? bucket + 1 : found;
        if (bucket > lastBucket) {
          return null;
        }
        Layout.INT.set(target, 0, bucket);
        Layout.LONG.set(target, target.length - Layout.TIMESTAMP_BYTES, 0L);
      }
      return null;
    }
  }

  /// Returns the lowest timestamp in `(after, upTo]` at which a version of `key` was superseded and
  /// no other began, or 0. Costs a step for each version in between.
  ///
  /// @param newest the timestamp of the key's newest version; negative if it is absent
  long firstDeletion(byte[] key, long after, long upTo, long newest) {
    int bucket = Layout.bucket(after + 1);
    long ended = 0;
    try (BoundedIterator iterator =
        new BoundedIterator(database, ColumnFamily.HISTORY, null, Layout.bucketKey(bucket), null)) {
      byte[] target = Layout.historyKey(key, 0, key.length, bucket, after + 1);
      boolean valid = iterator.seek(target);
      while (valid) {
        int found = Layout.historyBucket(iterator.keyBuffer());
        if (found == bucket && sameKey(iterator, target)) {
          long superseded = Layout.historySuperseded(iterator.keyBuffer(), iterator.keyLength());
          if (ended != 0 && new HistoryEntry(superseded, iterator.value()).timestamp() != ended) {
            return ended;
          }
          if (superseded > upTo) {
            return 0;
          }
          ended = superseded;
          valid = iterator.next();
        } else {
          bucket = found == bucket ? bucket + 1 : found;
          Layout.INT.set(target, 0, bucket);
          Layout.LONG.set(target, target.length - Layout.TIMESTAMP_BYTES, 0L);
          valid = iterator.seek(target);
        }
      }
    }
    return ended == newest ? 0 : ended;
  }

  /// Returns the greatest superseded timestamp of `key` at or below `ts`, or 0 if the buckets from
  /// `firstBucket` on have none. If the key is absent at `ts`, this is the timestamp of its
  /// deletion.
  long lastSupersededUpTo(byte[] key, long ts, int firstBucket) {
    int bucket = Layout.bucket(ts);
    try (BoundedIterator iterator =
        new BoundedIterator(
            database, ColumnFamily.HISTORY, null, Layout.bucketKey(firstBucket), null)) {
      byte[] target = Layout.historyKey(key, 0, key.length, bucket, ts);
      while (bucket >= firstBucket && iterator.seekBack(target)) {
        int found = Layout.historyBucket(iterator.keyBuffer());
        if (found == bucket && sameKey(iterator, target)) {
          return Layout.historySuperseded(iterator.keyBuffer(), iterator.keyLength());
        }
        bucket = found == bucket ? bucket - 1 : found;
        if (bucket >= 0) {
          Layout.INT.set(target, 0, bucket);
          Layout.LONG.set(target, target.length - Layout.TIMESTAMP_BYTES, Long.MAX_VALUE);
        }
      }
      return 0;
    }
  }

  /// Returns the version of `key` that was superseded at exactly `ts`, or null.
  public @Nullable HistoryEntry supersededAt(byte[] key, long ts) {
    byte[] historyKey = Layout.historyKey(key, 0, key.length, Layout.bucket(ts), ts);
    byte[] record = database.get(ColumnFamily.HISTORY, historyKey);
    return record == null ? null : new HistoryEntry(ts, record);
  }

  private static boolean sameKey(BoundedIterator iterator, byte[] target) {
    int keyEnd = target.length - Layout.TIMESTAMP_BYTES;
    return iterator.keyLength() == target.length
        && Arrays.equals(
            iterator.keyBuffer(), Layout.BUCKET_BYTES, keyEnd, target, Layout.BUCKET_BYTES, keyEnd);
  }
}
