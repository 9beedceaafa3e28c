package io.halcyon.sql.table.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.storage.RowLocks.LockedRows;
import io.halcyon.sql.storage.SnapshotControl;
import io.halcyon.sql.storage.TableStorage;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.scan.EntrySource.Page;
import io.halcyon.sql.table.scan.RowDecoder;
import io.halcyon.sql.table.scan.TableRowLocker;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the parent rows of a foreign key in one unique index, and locks them `FOR KEY SHARE`.
/// Serves one statement.
final class ParentLocks {
  private static final int ROUNDS_MAX = 10;
  private final SnapshotControl transaction;
  private final TableStorage stored;
  private final Isolation isolation;
  private final TableLayout parent;
  private final EntryLayout index;
  private final TableModifier tableModifier;
  // Created on demand, because a lookup by primary key may outlast its statement.
  private @Nullable RowDecoder decoder;
  private final Map<Bytes, @Nullable Object[]> present = new HashMap<>();

  ParentLocks(TableModifier tableModifier, int table, int index) {
    this.transaction = tableModifier.transaction();
    this.isolation = tableModifier.isolation();
    this.parent = tableModifier.layout(table);
    this.stored = tableModifier.storageOf(parent.table());
    this.index = parent.indexNumbered(index).entries();
    this.tableModifier = tableModifier;
  }

  /// Returns the index keys that belong to an existing row, each with its {@linkplain
  /// LossyKeys#stored values}. The locks keep these keys valid until the commit.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if a parent in the transaction's fixed snapshot
  ///   has since been removed
  Map<Bytes, @Nullable Object[]> lock(List<byte[]> keys) {
    List<byte[]> own = new ArrayList<>();
    List<byte[]> others = new ArrayList<>();
    keys.forEach(key -> (stored.hasWritten(key) ? own : others).add(key));
    addExisting(own);
    List<byte[]> open = isolation == Isolation.SNAPSHOT ? existing(others) : others;
    if (index.index().primary()) {
      lockRows(open, open);
    } else {
      lockByEntries(open);
    }

    if (isolation != Isolation.READ_COMMITTED && !existing(absent(open)).isEmpty()) {
      throw TableRowLocker.concurrentUpdate();
    }
    return present;
  }

  /// As [#lock], but rows in the snapshot are not locked. The commit fails if they have changed.
  Map<Bytes, @Nullable Object[]> validate(List<byte[]> keys) {
    boolean before = transaction.validateReads(true);
    try {
      addExisting(keys);
    } finally {
      var _ = transaction.validateReads(before);
    }
    return lock(absent(keys));
  }

  private RowDecoder decoder() {
    if (decoder == null) {
      int width = parent.table().columns().size();
      decoder = new RowDecoder(stored, parent.rows(), Set.of(), width, tableModifier.context());
    }
    return decoder;
  }

  private List<byte[]> absent(List<byte[]> keys) {
    return Lists.filter(keys, key -> !present.containsKey(new Bytes(key)));
  }

  private void addExisting(List<byte[]> keys) {
    List<byte @Nullable []> values = keys.isEmpty() ? List.of() : stored.get(keys);
    for (int i = 0; i < keys.size(); i++) {
      byte[] value = values.get(i);
      if (value != null) {
        present.put(new Bytes(keys.get(i)), LossyKeys.stored(index, index, keys.get(i), value));
      }
    }
  }

  /// Reads keys, and returns those that exist in the snapshot.
  private List<byte[]> existing(List<byte[]> keys) {
    return keys.isEmpty() ? keys : found(keys, stored.get(keys)).keys();
  }

  private static Page found(List<byte[]> keys, List<byte @Nullable []> values) {
    Page found = new Page(new ArrayList<>(), new ArrayList<>(), null);
    for (int i = 0; i < keys.size(); i++) {
      byte[] value = values.get(i);
      if (value != null) {
        found.keys().add(keys.get(i));
        found.values().add(value);
      }
    }
    return found;
  }

  /// Repeats under `READ COMMITTED`, where a key that its row has released may now belong to
  /// another row.
  private void lockByEntries(List<byte[]> keys) {
    List<byte[]> open = keys;
    for (int rounds = 0; !open.isEmpty(); rounds++) {
      if (rounds == ROUNDS_MAX) {
        throw TableRowLocker.concurrentUpdate();
      }
      Page entries = found(open, transaction.peekLatest(stored, open));
      lockRows(entries.keys(), parent.primaryKeys(decoder().keyColumns(index, entries)));
      open = isolation == Isolation.READ_COMMITTED ? absent(entries.keys()) : List.of();
    }
  }

  /// Locks rows, and records the index keys that they still have.
  private void lockRows(List<byte[]> keys, List<byte[]> rows) {
    if (rows.isEmpty()) {
      return;
    }
    LockedRows locked = stored.lock(rows, LockStrength.KEY_SHARE, LockWait.WAIT, true);
    List<byte[]> newer = new ArrayList<>();
    for (int i = 0; i < rows.size(); i++) {
      byte[] value = locked.values().get(i);
      if (value != null
          && (index.index().primary()
              || Arrays.equals(keys.get(i), entryKey(rows.get(i), value)))) {
        present.put(
            new Bytes(keys.get(i)), LossyKeys.stored(index, parent.rows(), rows.get(i), value));
        if (locked.changed()[i]) {
          newer.add(rows.get(i));
        }
      }
    }
    if (isolation == Isolation.SERIALIZABLE && !newer.isEmpty()) {
      // A transaction that has scanned these rows must commit before their changes. The storage
      // allows that only for rows that it has fetched at the snapshot.
      var _ = stored.peek(newer);
    }
  }

  private byte[] entryKey(byte[] key, byte[] value) {
    Page page = new Page(List.of(key), List.of(value), null);
    Batch row = decoder().columns(parent.rows(), page, Lists.map(index.order(), KeyPart::ordinal));
    return parent.key(index, row, 0);
  }
}
