package io.halcyon.sql.engine.maintenance;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.DroppedFields;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.storage.LockingAccess;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.RowLocks;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rewrites the rows or entries of one index without their {@link DroppedFields}. Owned by one
/// thread.
final class DroppedValueRemover {
  private static final long LOCK_MILLIS = 1_000;

  private final DroppedFields fields;
  private final EntryLayout index;
  private final EntryLayout rows;

  DroppedValueRemover(DroppedFields fields, EntryLayout index) {
    this.fields = fields;
    this.index = index;
    this.rows = new EntryLayout(index.table(), index.table().primary(), index.codec());
  }

  /// Returns the keys of a page that need work, in groups that each fit into a transaction.
  List<List<byte[]>> batches(ScanPage page) {
    List<List<byte[]>> batches = new ArrayList<>();
    List<byte[]> together = new ArrayList<>();
    for (int i = 0; i < page.keys().size(); i++) {
      if (fields.needsOutOfLineValues(page.values().get(i))) {
        batches.add(List.of(page.keys().get(i)));
      } else if (fields.foundIn(page.values().get(i))) {
        together.add(page.keys().get(i));
      }
    }
    if (!together.isEmpty()) {
      batches.add(together);
    }
    return batches;
  }

  /// Rewrites one of the {@link #batches} in a serializable transaction.
  void strip(LockingAccess transaction, List<byte[]> keys) {
    transaction.lockTimeout(() -> LOCK_MILLIS);
    if (index.index().primary()) {
      stripRows(transaction, keys);
    } else {
      stripEntries(transaction, keys);
    }
  }

  private void stripRows(LockingAccess transaction, List<byte[]> keys) {
    List<byte @Nullable []> values = lock(transaction, keys);
    for (int i = 0; i < keys.size(); i++) {
      byte[] row = values.get(i);
      if (row != null) {
        byte[] stripped = stripped(transaction, keys.get(i), row);
        if (!Arrays.equals(stripped, row)) {
          transaction.putKeepingKeys(keys.get(i), stripped);
        }
      }
    }
  }

  /// Other writers of an entry detect conflicts only at its row, so the row is written too.
  private void stripEntries(LockingAccess transaction, List<byte[]> keys) {
    List<byte @Nullable []> entries = transaction.get(keys);
    List<byte[]> rowKeys = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      byte[] entry = entries.get(i);
      if (entry != null) {
        rowKeys.add(rowKey(keys.get(i), entry));
      }
    }
    List<byte @Nullable []> values = lock(transaction, rowKeys);
    for (int i = 0; i < rowKeys.size(); i++) {
      byte[] row = values.get(i);
      if (row != null) {
        transaction.putKeepingKeys(rowKeys.get(i), row);
      }
    }
    for (int i = 0; i < keys.size(); i++) {
      byte[] entry = entries.get(i);
      if (entry != null) {
        transaction.put(keys.get(i), stripped(transaction, keys.get(i), entry));
      }
    }
  }

  private static List<byte @Nullable []> lock(RowLocks transaction, List<byte[]> keys) {
    return keys.isEmpty()
        ? List.of()
        : transaction.lock(keys, LockStrength.NO_KEY_UPDATE, LockWait.WAIT).values();
  }

  private byte[] stripped(ReadsAndWrites transaction, byte[] key, byte[] value) {
    return fields.stripped(key, value, transaction::peek, transaction::putDerived);
  }

  private byte[] rowKey(byte[] key, byte[] entry) {
    TableDescriptor table = index.table();
    List<Integer> ordinals = Lists.map(rows.parts(), EntryLayout.KeyPart::ordinal);
    int[] slots = new int[table.columns().size()];
    Arrays.setAll(slots, ordinals::indexOf);
    VectorBuilder[] columns =
        rows.parts().stream()
            .map(part -> new VectorBuilder(part.type().physicalType(), 1))
            .toArray(VectorBuilder[]::new);
    index.read(key, key.length, new ByteSource(entry), slots, columns, 0);
    @Nullable Object[] row = new @Nullable Object[slots.length];
    for (int slot = 0; slot < columns.length; slot++) {
      row[ordinals.get(slot)] = columns[slot].build(1).get(0);
    }
    return rows.key(row, new @Nullable Object[0]);
  }
}
