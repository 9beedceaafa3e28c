package io.halcyon.txn.spill;

import io.halcyon.core.command.Versioned;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A transaction's write of one key, with the earlier writes that a reader or a savepoint needs.
///
/// @param value null for a deletion
/// @param snapshot the statement snapshot of the first write that depended on one; 0 if none did
/// @param keepsKey whether this write and all earlier ones have kept the row's key columns
public record BufferedWrite(
    Key key,
    @Nullable Value value,
    long snapshot,
    boolean keepsKey,
    long command,
    @Nullable BufferedWrite older)
    implements Versioned<BufferedWrite> {
  /// Returns the size of key and value.
  public long bytes() {
    return (long) key.bytes().length + (value == null ? 0 : value.bytes().length);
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
              write.command,
              result);
    }
    return result;
  }

  @Override
  public BufferedWrite withOlder(@Nullable BufferedWrite other) {
    return new BufferedWrite(key, value, snapshot, keepsKey, command, other);
  }

  /// Returns this write and the older ones, newest first.
  public List<BufferedWrite> history() {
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
