package io.halcyon.sql.table;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.memory.ValueRoom;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The writes of a statement of several parts that all must see what was there before it: held back
/// from the transaction until all parts are done, seen only by who writes. Ranges and locks do not
/// see them. Owned by the session's thread.
final class HeldWrites implements EntryWrites {
  private final StorageTransaction transaction;
  private final StoredTables tables;
  private final Presumed presumed;
  private @Nullable NavigableMap<byte[], Held> held;
  private ValueRoom room = ValueRoom.ANY;
  private long heldBytes;

  /// @param value null for a removal
  private record Held(byte @Nullable [] value, boolean derived, boolean keepsKeys) {}

  HeldWrites(StorageTransaction transaction, StoredTables tables) {
    this.transaction = transaction;
    this.tables = tables;
    this.presumed = new Presumed(transaction);
  }

  Presumed presumed() {
    return presumed;
  }

  /// From now on writes are held back.
  ///
  /// @param statement answers for their memory
  void hold(ValueRoom statement) {
    room = statement;
    heldBytes = 0;
    held = new TreeMap<>(Arrays::compareUnsigned);
  }

  boolean holding() {
    return held != null;
  }

  /// Lets the transaction have what was held back, and is to have any more at once.
  void release() {
    NavigableMap<byte[], Held> writes = held;
    held = null;
    if (writes != null) {
      writes.forEach(this::write);
    }
  }

  private void write(byte[] key, Held write) {
    byte[] value = write.value();
    if (held != null) {
      heldBytes += key.length + (value == null ? 0 : value.length);
      room.holding(heldBytes);
      held.merge(
          key,
          write,
          (before, now) ->
              new Held(
                  value, before.derived() && now.derived(), before.keepsKeys() && now.keepsKeys()));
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

  /// Holds nothing back until the result is run, and then as before.
  Runnable setAside() {
    NavigableMap<byte[], Held> outer = held;
    ValueRoom outerRoom = room;
    long outerBytes = heldBytes;
    held = null;
    return () -> {
      held = outer;
      room = outerRoom;
      heldBytes = outerBytes;
    };
  }

  /// Forgets what was held back.
  void forget() {
    held = null;
  }

  /// Returns the keys with a prefix for which a value is held back, or else a removal.
  List<byte[]> heldIn(byte[] prefix, boolean removed) {
    return held == null
        ? List.of()
        : held
            .subMap(prefix, Objects.requireNonNull(StoredKey.prefixEnd(prefix)))
            .entrySet()
            .stream()
            .filter(write -> (write.getValue().value() == null) == removed)
            .map(Map.Entry::getKey)
            .toList();
  }

  /// Returns whether something was written to a key and held back.
  boolean has(byte[] key) {
    return held != null && held.containsKey(key);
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
    List<byte @Nullable []> found =
        new ArrayList<>(EntrySource.read(transaction, keys, tables.locks().ofKeys(keys.size())));
    if (held != null) {
      for (int i = 0; i < keys.size(); i++) {
        Held write = held.get(keys.get(i));
        if (write != null) {
          found.set(i, write.value());
        }
      }
    }
    return found;
  }

  @Override
  public boolean presumeVacant(List<Presumed.Wanted> keys) {
    return presumed.vacant(keys);
  }

  @Override
  public boolean maySkipReads() {
    return transaction.readTimestamp() != 0;
  }

  @Override
  public boolean mayHaveValuesApart() {
    return transaction.hasValuesApart();
  }

  @Override
  public void givingUp(List<byte[]> keys) {
    if (!keys.isEmpty() && tables.locks().ofKeys(keys.size()) != null) {
      var _ = get(keys);
    }
  }
}
