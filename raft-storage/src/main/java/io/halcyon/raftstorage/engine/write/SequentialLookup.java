package io.halcyon.raftstorage.engine.write;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;

/// Looks up ascending keys in `newest` with one iterator. If the keys are dense, as in a restore or
/// a large transaction, a step costs a fraction of a get. The lookup gives up if they are sparse.
///
/// Used by one thread, inside the database's gate.
final class SequentialLookup implements AutoCloseable {
  /// A step gives up after this many tombstones. The head of a queue table can have any number of
  /// them.
  static final int TOMBSTONES_MAX = 256;

  /// With more steps than this for each key, gets are cheaper.
  private static final int STEPS_PER_KEY = 4;

  private static final int SPARE_STEPS = 32;

  enum Result {
    FOUND,
    ABSENT,
    /// The lookup has given up, and must not be called again.
    UNKNOWN
  }

  private final Database database;
  private final Slice upperBound;
  private final ReadOptions options;
  private final RocksIterator iterator;
  private byte @Nullable [] current;
  private int stepsLeft = SPARE_STEPS;

  /// Prepares for keys from `first` to `last`, both included.
  SequentialLookup(Database database, byte[] first, byte[] last) {
    database.beforeBlockingRead();
    this.database = database;
    this.upperBound = new Slice(Arrays.copyOf(last, last.length + 1));
    this.options =
        new ReadOptions()
            .setIterateUpperBound(upperBound)
            .setMaxSkippableInternalKeys(TOMBSTONES_MAX);
    this.iterator = database.rocks().newIterator(database.handle(ColumnFamily.NEWEST), options);
    iterator.seek(first);
    this.current = iterator.isValid() ? iterator.key() : null;
  }

  /// Moves to a key, which must be greater than the previous one.
  Result find(byte[] buffer, int offset, int length) {
    stepsLeft += STEPS_PER_KEY;
    while (current != null) {
      int order =
          Arrays.compareUnsigned(current, 0, current.length, buffer, offset, offset + length);
      if (order >= 0) {
        return order == 0 ? Result.FOUND : Result.ABSENT;
      }
      if (stepsLeft-- == 0) {
        return Result.UNKNOWN;
      }
      iterator.next();
      current = iterator.isValid() ? iterator.key() : null;
    }
    return reachedEnd() ? Result.ABSENT : Result.UNKNOWN;
  }

  /// Copies as much of the found record as fits, and returns its full length.
  int record(byte[] target) {
    return iterator.value(target);
  }

  private boolean reachedEnd() {
    try {
      iterator.status();
      return true;
    } catch (RocksDBException e) {
      if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
        return false;
      }
      throw database.failure(e);
    }
  }

  @Override
  public void close() {
    iterator.close();
    options.close();
    upperBound.close();
  }
}
