package io.halcyon.sql.table;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.encoding.EntryWrites;
import io.halcyon.sql.memory.ValueRoom;
import io.halcyon.sql.storage.SpillingMap;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Buffers the writes of a multi-part statement, whose parts must all see the state before the
/// statement. The writes reach the transaction when all parts have finished. Until then only the
/// write path sees them; scans and locks do not. Other statements write through. Owned by the
/// session's thread.
final class HeldWrites implements EntryWrites {
  private final StorageTransaction transaction;
  private final StoredTables tables;
  private final Presumed presumed;
  private final Prefetches prefetches;
  private final IntSupplier rowVersion;
  private @Nullable SpillingMap held;
  private ValueRoom room = ValueRoom.ANY;

  /// @param value null for a deletion
  private record Held(byte @Nullable [] value, boolean derived, boolean keepsKeys) {
    private static final int REMOVED = 1;
    private static final int DERIVED = 2;
    private static final int KEEPS_KEYS = 4;

    /// Returns `value | flags (1 B)`.
    byte[] encode() {
      byte[] bytes = value == null ? new byte[1] : Arrays.copyOf(value, value.length + 1);
      bytes[bytes.length - 1] =
          (byte)
              ((value == null ? REMOVED : 0)
                  | (derived ? DERIVED : 0)
                  | (keepsKeys ? KEEPS_KEYS : 0));
      return bytes;
    }

    static Held decode(byte[] bytes) {
      int flags = bytes[bytes.length - 1];
      return new Held(
          (flags & REMOVED) != 0 ? null : Arrays.copyOf(bytes, bytes.length - 1),
          (flags & DERIVED) != 0,
          (flags & KEEPS_KEYS) != 0);
    }

    Held after(Held before) {
      return new Held(value, derived && before.derived, keepsKeys && before.keepsKeys);
    }
  }

  HeldWrites(
      StorageTransaction transaction,
      StoredTables tables,
      Prefetches prefetches,
      IntSupplier rowVersion) {
    this.rowVersion = rowVersion;
    this.prefetches = prefetches;
    this.transaction = transaction;
    this.tables = tables;
    this.presumed = new Presumed(transaction, rowVersion);
  }

  Presumed presumed() {
    return presumed;
  }

  /// Starts to buffer writes.
  ///
  /// @param statement accounts for the buffer's memory
  void hold(ValueRoom statement) {
    room = statement;

    held = new SpillingMap(transaction);
  }

  boolean holding() {
    return held != null;
  }

  /// Flushes the buffered writes to the transaction and stops buffering.
  void release() {
    SpillingMap writes = held;
    held = null;
    if (writes != null) {
      try (writes) {
        writes.forEach((key, write) -> write(key, Held.decode(write)));
      }
    }
  }

  private void write(byte[] key, Held write) {
    byte[] value = write.value();
    if (held != null) {
      byte[] before = held.get(key);
      held.put(key, (before == null ? write : write.after(Held.decode(before))).encode());
      room.holding(held.memoryBytes());
    } else if (write.derived()) {
      transaction.derive(key, value);
    } else if (value == null) {
      transaction.delete(key);
    } else if (write.keepsKeys()) {
      transaction.putKeepingKeys(key, value);
    } else {
      transaction.put(key, value);
    }
  }

  /// Suspends buffering. The returned action restores the previous buffer.
  Runnable setAside() {
    SpillingMap outer = held;
    ValueRoom outerRoom = room;

    held = null;
    return () -> {
      held = outer;
      room = outerRoom;
    };
  }

  /// Discards the buffered writes.
  void forget() {
    if (held != null) {
      held.close();
    }
    held = null;
  }

  /// Returns the keys with a prefix that have a buffered deletion if `removed` is true, or a
  /// buffered value otherwise.
  List<byte[]> heldIn(byte[] prefix, boolean removed) {
    List<byte[]> keys = new ArrayList<>();
    if (held != null) {
      held.forEach(
          prefix,
          StoredKey.prefixEnd(prefix),
          (key, write) -> {
            if ((Held.decode(write).value() == null) == removed) {
              keys.add(key);
            }
          });
    }
    return keys;
  }

  /// Returns whether a key has a buffered write.
  boolean has(byte[] key) {
    return held != null && held.contains(key);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    write(key, new Held(value, false, false));
  }

  @Override
  public void putKeepingKeys(byte[] key, byte[] value) {
    write(key, new Held(value, false, true));
  }

  @Override
  public void delete(byte[] key) {
    write(key, new Held(null, false, false));
  }

  @Override
  public void derive(byte[] key, byte @Nullable [] value) {
    write(key, new Held(value, true, false));
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    RowLock lock = tables.locks().ofKeys(keys.size());
    prefetches.beforeRead(keys, lock);
    List<byte @Nullable []> found = new ArrayList<>(EntrySource.read(transaction, keys, lock));
    if (held != null) {
      for (int i = 0; i < keys.size(); i++) {
        byte[] write = held.get(keys.get(i));
        if (write != null) {
          found.set(i, Held.decode(write).value());
        }
      }
    }
    return found;
  }

  @Override
  public boolean presumeVacant(List<EntryWrites.Wanted> keys) {
    return presumed.vacant(keys);
  }

  @Override
  public boolean maySkipReads() {
    return transaction.readTimestamp() != 0;
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    return transaction.peek(keys);
  }

  @Override
  public boolean mayHaveValuesApart() {
    return transaction.hasValuesApart();
  }

  @Override
  public int rowVersion() {
    return rowVersion.getAsInt();
  }

  @Override
  public void givingUp(List<byte[]> keys) {
    if (!keys.isEmpty() && tables.locks().ofKeys(keys.size()) != null) {
      var _ = get(keys);
    }
  }
}
