package io.halcyon.raftstorage.engine;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;

/// A stretch of keys of which `newest` has none, so that new keys which come in order, as those of
/// a restore or an import, are not looked for one by one.
///
/// After some ascending keys that were all absent, one seek finds the next key that is there. What
/// it says holds for one entry: the store does not change while that is turned into a batch.
///
/// Used by the thread that applies; not thread-safe.
final class KeyGap {
  /// A seek costs about as much as ten looks, and may be in vain.
  static final int ABSENT_BEFORE_SEEK = 32;

  /// A seek gives up after so many deleted keys: the front of a queue has any number.
  static final int DELETED_MAX = 256;

  private static final byte[] NO_KEY = {};

  private final Database database;

  private byte[] buffer = NO_KEY;
  private int lastAt;
  private int lastLength;
  private int ascending;

  /// The gap is between these two; it is empty if the end is {@link #NO_KEY}, and has none if null.
  private byte[] start = NO_KEY;

  private byte @Nullable [] end = NO_KEY;

  KeyGap(Database database) {
    this.database = database;
  }

  /// Begins with an entry, whose keys are slices of `buffer`.
  void reset(byte[] buffer) {
    this.buffer = buffer;
    ascending = 0;
    end = NO_KEY;
  }

  /// Returns true only if the store does not have a key.
  boolean contains(int at, int length) {
    byte[] next = end;
    return (next == null || compare(at, length, next) < 0) && compare(at, length, start) > 0;
  }

  /// Takes note of a key that was looked for.
  void lookedFor(int at, int length, boolean found) {
    boolean ascends =
        ascending > 0
            && Arrays.compareUnsigned(buffer, at, at + length, buffer, lastAt, lastAt + lastLength)
                > 0;
    ascending = found ? 0 : ascends ? ascending + 1 : 1;
    lastAt = at;
    lastLength = length;
    if (ascending == ABSENT_BEFORE_SEEK) {
      ascending = 0;
      start = Arrays.copyOfRange(buffer, at, at + length);
      end = firstFrom(start);
    }
  }

  private int compare(int at, int length, byte[] other) {
    return Arrays.compareUnsigned(buffer, at, at + length, other, 0, other.length);
  }

  /// Returns null if there is none, {@link #NO_KEY} if it is too far away.
  private byte @Nullable [] firstFrom(byte[] key) {
    try (ReadOptions options = new ReadOptions().setMaxSkippableInternalKeys(DELETED_MAX);
        RocksIterator keys =
            database.rocks().newIterator(database.handle(ColumnFamily.NEWEST), options)) {
      keys.seek(key);
      if (keys.isValid()) {
        return keys.key();
      }
      keys.status();
      return null;
    } catch (RocksDBException e) {
      if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
        return NO_KEY;
      }
      throw database.failure(e);
    }
  }
}
