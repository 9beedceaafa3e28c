package io.halcyon.raftstorage.engine;

import io.halcyon.core.key.Hashes;
import io.halcyon.txn.record.Key;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/// Tells without a read that a store knows nothing of an attempt, which is so for nearly all that
/// ask: each commit looks for its own decision, each prepared key for how it has ended there.
///
/// - `txns` has few records, for a moment each: all their keys are kept.
/// - `remembered` has those of ten minutes. For each hash of a key the latest creation of a request
///   is kept of which something is stored; who asks is mostly younger than that.
///
/// Told by the thread that applies, before the write; asked by any.
final class AttemptMarks {
  private static final int SLOTS = 1 << 12;

  private final Set<Key> decided = ConcurrentHashMap.newKeySet();
  private final AtomicLongArray created = new AtomicLongArray(SLOTS);

  AttemptMarks(Database database) {
    try (var txns = new BoundedIterator(database, ColumnFamily.TXNS, null, new byte[0], null)) {
      for (boolean found = txns.seekToFirst(); found; found = txns.next()) {
        decided.add(new Key(txns.key()));
      }
    }
    try (var remembered =
        new BoundedIterator(database, ColumnFamily.REMEMBERED, null, new byte[0], null)) {
      long latest =
          remembered.seekToLast() ? endOfBucket(remembered.keyBuffer(), 0) : Long.MIN_VALUE;
      for (int slot = 0; slot < SLOTS; slot++) {
        created.set(slot, latest);
      }
    }
  }

  /// Takes note of a key of `txns` that is written, or removed.
  void deciding(byte[] buffer, int offset, int length, boolean stored) {
    Key key = new Key(Arrays.copyOfRange(buffer, offset, offset + length));
    if (stored) {
      decided.add(key);
    } else {
      decided.remove(key);
    }
  }

  /// Returns false if `txns` surely has no record with the key.
  boolean mayHoldTxn(byte[] key) {
    return decided.contains(new Key(key));
  }

  /// Takes note of a key of `remembered`, without its bucket.
  void remembering(long createdMillis, byte[] buffer, int offset, int length) {
    created.accumulateAndGet(slot(buffer, offset, length), createdMillis, Math::max);
  }

  /// Takes note of a key of `remembered` as another store had it, which tells only the bucket.
  void rememberingMoved(byte[] buffer, int offset, int length) {
    remembering(
        endOfBucket(buffer, offset),
        buffer,
        offset + Layout.BUCKET_BYTES,
        length - Layout.BUCKET_BYTES);
  }

  /// Returns false if surely nothing is remembered under the key, of a request made then.
  boolean mayRemember(long createdMillis, byte[] key) {
    return createdMillis <= created.get(slot(key, 0, key.length));
  }

  private static long endOfBucket(byte[] key, int offset) {
    return Layout.lastMillisOf((int) Layout.INT.get(key, offset));
  }

  private static int slot(byte[] buffer, int offset, int length) {
    return Hashes.of(buffer, offset, length) & (SLOTS - 1);
  }
}
