package io.halcyon.sql.table.write;

import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.KeyLoad;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Orders the entries of inserted rows, so that their batches do not overlap. Rows are passed on
/// directly for as long as they arrive in key order. Everything else is sorted first. Owned by one
/// thread.
final class InsertLoad implements KeyLoad {

  /// The first rows are held back until this many bytes of them ascend. A few random keys that
  /// ascend by chance would make the first batch overlap all others.
  private static final int HELD_BYTES = 64 << 10;

  private static final int HELD_ROWS_MIN = 16;

  private record Row(byte[] key, byte[] value) {}

  private final KeyLoad target;
  private final EntrySorter sorter;
  private final KeyRange rows;
  private final Runnable heartbeat;
  private final List<Row> held = new ArrayList<>();
  private boolean ascending = true;
  private byte[] last = {};
  private long ascendingRows;
  private long ascendingBytes;

  /// @param rows the key range of the table's rows
  /// @param heartbeat called periodically; may throw
  InsertLoad(KeyLoad target, EntrySorter sorter, KeyRange rows, Runnable heartbeat) {
    this.heartbeat = heartbeat;
    this.target = target;
    this.sorter = sorter;
    this.rows = rows;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    if (ascending && rows.contains(key)) {
      ascending = Arrays.compareUnsigned(last, key) < 0;
      if (ascending) {
        passOn(key, value);
        return;
      }
    }
    sorter.add(key, value);
    if (sorter.isFull()) {
      finish();
    }
  }

  private void passOn(byte[] key, byte[] value) {
    last = key;
    ascendingBytes += key.length + value.length;
    if (++ascendingRows < HELD_ROWS_MIN || ascendingBytes < HELD_BYTES) {
      held.add(new Row(key, value));
      return;
    }
    if (!held.isEmpty()) {
      held.forEach(row -> target.put(row.key(), row.value()));
      held.clear();
    }
    target.put(key, value);
  }

  @Override
  public void finish() {
    held.forEach(row -> sorter.add(row.key(), row.value()));
    held.clear();
    target.finish();
    if (!sorter.isEmpty()) {
      sorter.drain(target::put, heartbeat);
      target.finish();
    }
  }

  @Override
  public void close() {
    target.close();
    sorter.close();
  }
}
