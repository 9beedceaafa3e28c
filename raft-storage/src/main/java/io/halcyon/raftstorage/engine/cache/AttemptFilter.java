package io.halcyon.raftstorage.engine.cache;

import io.halcyon.core.key.Hashes;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.txn.record.Key;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/// An in-memory filter that avoids reads of transaction attempt records that do not exist. Nearly
/// all lookups miss: each commit looks up its own decision, and each prepare looks up whether its
/// attempt is already resolved on the key.
///
/// - `txns` has few, short-lived records, so the filter holds all their keys.
/// - `remembered` has the records of ten minutes. For each key hash, the filter holds the latest
///   creation time of a request with a stored record. Most lookups are for newer requests.
///
/// The apply thread updates the filter before it writes. Any thread may query it.
public final class AttemptFilter {
  private static final int SLOTS = 1 << 12;

  private final Set<Key> decided = ConcurrentHashMap.newKeySet();
  private final AtomicLongArray created = new AtomicLongArray(SLOTS);

  public AttemptFilter(Database database) {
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

  /// Records that a key of `txns` is about to be written or removed.
  public void noteTxnWrite(byte[] buffer, int offset, int length, boolean stored) {
    Key key = new Key(Arrays.copyOfRange(buffer, offset, offset + length));
    if (stored) {
      decided.add(key);
    } else {
      decided.remove(key);
    }
  }

  /// Returns false if `txns` definitely has no record with the key.
  public boolean mayContainTxn(byte[] key) {
    return decided.contains(new Key(key));
  }

  /// Records a key of `remembered`, given without its bucket.
  public void noteRemembered(long createdMillis, byte[] buffer, int offset, int length) {
    created.accumulateAndGet(slot(buffer, offset, length), createdMillis, Math::max);
  }

  /// Records a key of `remembered` that was moved from another store. Only the bucket of its
  /// creation time is known.
  public void noteMovedRemembered(byte[] buffer, int offset, int length) {
    noteRemembered(
        endOfBucket(buffer, offset),
        buffer,
        offset + Layout.BUCKET_BYTES,
        length - Layout.BUCKET_BYTES);
  }

  /// Returns false if `remembered` definitely has no record under the key for a request created at
  /// `createdMillis`.
  public boolean mayContainRemembered(long createdMillis, byte[] key) {
    return createdMillis <= created.get(slot(key, 0, key.length));
  }

  private static long endOfBucket(byte[] key, int offset) {
    return Layout.lastMillisOf((int) Layout.INT.get(key, offset));
  }

  private static int slot(byte[] buffer, int offset, int length) {
    return Hashes.of(buffer, offset, length) & (SLOTS - 1);
  }
}
