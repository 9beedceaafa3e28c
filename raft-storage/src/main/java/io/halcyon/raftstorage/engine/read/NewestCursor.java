package io.halcyon.raftstorage.engine.read;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Snapshot;

/// Iterates over the newest versions of a range in either direction. Used by one thread.
public final class NewestCursor implements AutoCloseable {
  private final BoundedIterator iterator;
  private final boolean reverse;
  private final byte[] header = new byte[Layout.NEWEST_HEADER];
  private boolean valid;
  private byte[] key = new byte[0];

  public NewestCursor(
      Database database,
      @Nullable Snapshot snapshot,
      byte[] start,
      byte @Nullable [] end,
      boolean reverse) {
    this(new BoundedIterator(database, ColumnFamily.NEWEST, snapshot, start, end), reverse);
  }

  /// @param iterator an iterator over `newest`, which the cursor closes
  public NewestCursor(BoundedIterator iterator, boolean reverse) {
    this.iterator = iterator;
    this.reverse = reverse;
  }

  /// Moves to the first key in the cursor's direction.
  public void start() {
    load(reverse ? iterator.seekToLast() : iterator.seekToFirst());
  }

  /// Moves a forward cursor to the first key at or after `target`.
  public void seek(byte[] target) {
    load(iterator.seek(target));
  }

  public void advance() {
    load(reverse ? iterator.prev() : iterator.next());
  }

  public boolean valid() {
    return valid;
  }

  public byte[] key() {
    return key;
  }

  public long timestamp() {
    return (long) Layout.LONG.get(header, 0);
  }

  public long expiresAtMillis() {
    return (long) Layout.LONG.get(header, 8);
  }

  /// Returns a copy of the value. Costs one more native call.
  public byte[] value() {
    byte[] record = iterator.value();
    return Arrays.copyOfRange(record, Layout.NEWEST_HEADER, record.length);
  }

  private void load(boolean found) {
    valid = found;
    if (found) {
      key = iterator.key();
      iterator.value(header);
    }
  }

  @Override
  public void close() {
    iterator.close();
  }
}
