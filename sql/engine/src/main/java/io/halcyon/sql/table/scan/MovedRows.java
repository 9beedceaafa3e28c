package io.halcyon.sql.table.scan;

import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.KeyType;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.ring.Tokens;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.SnapshotControl;
import io.halcyon.sql.storage.StorageTransaction;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Records the new location of rows whose primary key was updated. A row is stored under its
/// primary key, so without these records a `READ COMMITTED` statement that waited for the row would
/// consider it deleted. Nor could it tell a deleted row from its replacement.
///
/// Key: `table 1 | index 17 | table id (4) | hash of the old key (16)`, distributed by the table
/// id. Value: `transaction (8) | step (4) | new key`. A transaction that moves very many rows
/// writes one record for their table instead. Records expire, and are stored in their table's
/// placement group. For a colocated table the key ends with the group's part, and is distributed by
/// that. Owned by the session's thread.
public final class MovedRows {
  /// The time to live of a record: the default limit on how long a statement may read.
  private static final Duration TIME_TO_LIVE = Duration.ofDays(1);

  private static final int RECORDS_MAX = 10_000;

  private static final byte[] NO_ROW = {0};
  private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

  private final StorageTransaction transaction;
  private long id;
  private int step;
  private int records;

  // The hashes of the deleted rows' keys, which the limit on a transaction's size bounds. A
  // collision
  // only costs a record for a key that held no row.
  private @Nullable HashSet64 deleted;

  /// One change of a primary key.
  ///
  /// @param step the number of the batch within the transaction; the moves of one batch are
  ///   simultaneous
  /// @param to the new key; empty if the row has left its partition
  record Move(long transaction, int step, byte[] to) {
    /// Returns whether this move is known to have happened after another.
    boolean follows(Move other) {
      return transaction == other.transaction && step > other.step;
    }
  }

  public MovedRows(StorageTransaction transaction) {
    this.transaction = transaction;
  }

  /// Records primary key changes. Rows whose key is unchanged are skipped.
  public void record(TableDescriptor table, List<byte[]> from, List<byte[]> to) {
    if (table.temporary()) {
      return;
    }
    id = id == 0 ? Randomness.identity() : id;
    step++;
    // The records replace any that were written since the statement's snapshot.
    long snapshot = transaction.swapSnapshot(0);
    for (int row = 0; row < from.size(); row++) {
      if (Arrays.equals(from.get(row), to.get(row))) {
        continue;
      }
      if (records == RECORDS_MAX) {
        transaction.putWithTtl(keyOfTable(table), value(new byte[0]), TIME_TO_LIVE);
        break;
      }
      records++;
      transaction.putWithTtl(key(table, from.get(row)), value(to.get(row)), TIME_TO_LIVE);
    }
    var _ = transaction.swapSnapshot(snapshot);
  }

  /// Notes deleted rows, in case other rows take their keys.
  public void onDeleted(List<byte[]> keys) {
    deleted = deleted == null ? new HashSet64() : deleted;
    for (byte[] key : keys) {
      var _ = deleted.add(Tokens.of(key, 0, key.length));
    }
  }

  /// Records that the deleted rows whose keys other rows have taken are gone, as moves to a key
  /// that is never written. Their replacements would otherwise pass for their new versions.
  /// Precedes the {@link #record} of the rows that move in.
  public void onKeysTaken(TableDescriptor table, Supplier<List<byte[]>> taken) {
    HashSet64 freed = deleted;
    if (freed == null) {
      return;
    }
    List<byte[]> reused =
        Lists.filter(
            taken.get(),
            key ->
                freed.contains(Tokens.of(key, 0, key.length))
                    && !transaction.hasWritten(key(table, key)));
    if (!reused.isEmpty()) {
      record(table, reused, Collections.nCopies(reused.size(), key(table, NO_ROW)));
    }
  }

  /// Returns whether a record says that its row was deleted; see {@link #onKeysTaken}.
  static boolean isDeletion(TableDescriptor table, Move move) {
    return Arrays.equals(move.to(), key(table, NO_ROW));
  }

  private byte[] value(byte[] to) {
    return ByteBuffer.allocate(HEADER_BYTES + to.length).putLong(id).putInt(step).put(to).array();
  }

  /// Returns for each key the last move away from it that was committed after the snapshot of a
  /// `READ COMMITTED` statement; null where there is none.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if rows have moved without individual records
  static List<@Nullable Move> sinceSnapshot(
      SnapshotControl transaction, TableDescriptor table, List<byte[]> rows) {
    List<byte[]> keys = new ArrayList<>(Lists.map(rows, row -> key(table, row)));
    keys.add(keyOfTable(table));
    List<byte @Nullable []> latest = transaction.peekLatest(transaction, keys);
    if (latest.stream().allMatch(value -> value == null)) {
      return Collections.nCopies(rows.size(), null);
    }
    List<byte @Nullable []> before = transaction.peek(keys);
    if (latest.getLast() != null && !Arrays.equals(latest.getLast(), before.getLast())) {
      throw cannotFollow();
    }
    List<@Nullable Move> moves = new ArrayList<>(rows.size());
    for (int i = 0; i < rows.size(); i++) {
      byte[] value = latest.get(i);
      moves.add(value == null || Arrays.equals(value, before.get(i)) ? null : move(value));
    }
    return moves;
  }

  /// Returns the error for a row whose new key is unknown.
  static SqlError cannotFollow() {
    return TableRowLocker.concurrentUpdate()
        .withDetail("The primary key of a row was changed.")
        .from(SqlError.Origin.OUTDATED_SNAPSHOT);
  }

  /// Returns the keys of all records in a placement group.
  public static KeyRange all(int group) {
    return KeyRange.of(CatalogIndex.MOVED_ROWS.keyIn(group).toBytes());
  }

  /// Replaces records, which hold primary keys, with one for each of their tables. A statement that
  /// would have needed them fails with 40001.
  public static void erase(StorageTransaction transaction, List<byte[]> keys) {
    var moves = new MovedRows(transaction);
    moves.id = Randomness.identity();
    for (byte[] key : keys) {
      KeyDecoder columns = new KeyDecoder(key);
      var _ = columns.tablePrefix(CatalogIndex.MOVED_ROWS.number());
      int table =
          (Integer)
              Objects.requireNonNull(columns.next(KeyType.Scalar.INT4, KeyOrder.ASC_NULLS_LAST));
      byte[] ofTable = key(StoredKey.group(key), colocationPart(key), table, new byte[0]);
      if (!Arrays.equals(key, ofTable)) {
        transaction.delete(key);
        transaction.putWithTtl(ofTable, moves.value(new byte[0]), TIME_TO_LIVE);
      }
    }
  }

  private static Move move(byte[] value) {
    ByteBuffer header = ByteBuffer.wrap(value);
    return new Move(
        header.getLong(), header.getInt(), Arrays.copyOfRange(value, HEADER_BYTES, value.length));
  }

  private static byte[] keyOfTable(TableDescriptor table) {
    return key(table, new byte[0]);
  }

  private static byte[] key(TableDescriptor table, byte[] row) {
    byte[] colocation = table.colocated() ? ColocationGroups.part(table.colocationGroup()) : null;
    return key(table.group(), colocation, table.id(), row);
  }

  /// Returns null for the record of a spread table.
  private static byte @Nullable [] colocationPart(byte[] key) {
    byte[] part = StoredKey.part(key);
    return part.length == ColocationGroups.PART_BYTES ? part : null;
  }

  /// The primary key is hashed, because it may already have the maximum key length.
  private static byte[] key(int group, byte @Nullable [] colocation, int table, byte[] row) {
    ByteBuffer hash;
    try {
      hash = ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(row));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
    KeyEncoder key = CatalogIndex.MOVED_ROWS.keyIn(group);
    int prefix = key.length();
    int part = key.appendInt4(table, KeyOrder.ASC_NULLS_LAST).length() - prefix;
    var _ =
        key.appendInt8(hash.getLong(), KeyOrder.ASC_NULLS_LAST)
            .appendInt8(hash.getLong(), KeyOrder.ASC_NULLS_LAST);
    return (colocation == null ? key.distributedBy(0, part) : key.distributedBy(colocation))
        .toBytes();
  }
}
