package io.halcyon.raftstorage.engine.rocks;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.DirectSlice;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;

/// One cache-only iterator over `newest` that serves consecutive short scans of a thread. Each scan
/// sets its own bounds, which RocksDB reads again at every seek.
///
/// An iterator shows the store as of its creation. It is therefore replaced once the store has
/// begun or finished another write, so a scan sees every entry that was applied before it.
///
/// The iterator stays inside the store's gate until it is closed. Used by one thread.
final class SharedIterator implements AutoCloseable {
  private static final int BOUND_BYTES_MAX = 512;

  private final ByteBuffer lowerBytes = ByteBuffer.allocateDirect(BOUND_BYTES_MAX);
  private final ByteBuffer upperBytes = ByteBuffer.allocateDirect(BOUND_BYTES_MAX);
  private @Nullable Open open;
  private boolean lent;

  private record Open(
      Database database,
      long writes,
      DirectSlice lower,
      DirectSlice upper,
      ReadOptions options,
      RocksIterator iterator) {}

  /// Lends the iterator for one scan, which must begin with a seek and end with {@link #release}.
  /// Returns null if the scan needs an iterator of its own.
  ///
  /// @param writes a number that changes with every write to the store, read before this call
  @Nullable RocksIterator lend(
      Database database, long writes, byte[] lower, byte @Nullable [] upper) {
    if (lent
        || upper == null
        || lower.length == 0
        || Math.max(lower.length, upper.length) > BOUND_BYTES_MAX) {
      return null;
    }
    lowerBytes.put(0, lower);
    upperBytes.put(0, upper);
    Open current = open;
    if (current == null || current.writes != writes || !current.database.equals(database)) {
      close();
      current = open(database, writes, lower.length, upper.length);
      open = current;
    } else {
      current.lower.setLength(lower.length);
      current.upper.setLength(upper.length);
    }
    lent = true;
    return current.iterator;
  }

  private Open open(Database database, long writes, int lowerLength, int upperLength) {
    database.gate().enter();
    DirectSlice lower = new DirectSlice(lowerBytes, lowerLength);
    DirectSlice upper = new DirectSlice(upperBytes, upperLength);
    ReadOptions options =
        BoundedIterator.cacheOnly(new ReadOptions().setVerifyChecksums(true))
            .setIterateLowerBound(lower)
            .setIterateUpperBound(upper);
    return new Open(
        database,
        writes,
        lower,
        upper,
        options,
        database.newIterator(ColumnFamily.NEWEST, options));
  }

  /// @param failed whether the iterator has reported an error, after which it is not used again
  void release(boolean failed) {
    lent = false;
    if (failed) {
      close();
    }
  }

  /// Frees the iterator. The next scan opens another.
  @Override
  public void close() {
    Open closing = open;
    open = null;
    if (closing != null) {
      closing.iterator.close();
      closing.options.close();
      closing.upper.close();
      closing.lower.close();
      closing.database.gate().leave();
    }
  }
}
