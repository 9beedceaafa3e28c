package io.halcyon.txn.spill;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A transaction's write of one key, with the earlier writes that a savepoint may bring back.
///
/// @param value null for a deletion
/// @param snapshot the statement snapshot of the first write that depended on one; 0 if none did
/// @param keepsKey whether this write and all earlier ones have kept the row's key columns
/// @param generation how many savepoints the transaction had created before this write
public record BufferedWrite(
    Key key,
    @Nullable Value value,
    long snapshot,
    boolean keepsKey,
    long generation,
    @Nullable BufferedWrite older) {
  /// Returns the size of key and value.
  public long bytes() {
    return (long) key.bytes().length + (value == null ? 0 : value.bytes().length);
  }

  /// Returns the last write before the savepoint that began a generation; null if there is none.
  public @Nullable BufferedWrite before(long savepoint) {
    BufferedWrite write = this;
    while (write != null && write.generation >= savepoint) {
      write = write.older;
    }
    return write;
  }

  /// Returns this write and its history, applied on top of `earlier`. They inherit its conflict
  /// checks.
  public BufferedWrite after(BufferedWrite earlier) {
    BufferedWrite result = earlier;
    for (BufferedWrite write : history().reversed()) {
      result =
          new BufferedWrite(
              key,
              write.value,
              earlier.snapshot == 0 ? write.snapshot : earlier.snapshot,
              write.keepsKey && earlier.keepsKey,
              write.generation,
              result);
    }
    return result;
  }

  public BufferedWrite withOlder(@Nullable BufferedWrite other) {
    return new BufferedWrite(key, value, snapshot, keepsKey, generation, other);
  }

  /// Returns this write and the older ones, newest first.
  List<BufferedWrite> history() {
    if (older == null) {
      return List.of(this);
    }
    List<BufferedWrite> history = new ArrayList<>();
    for (BufferedWrite write = this; write != null; write = write.older) {
      history.add(write);
    }
    return history;
  }
}
