package io.halcyon.sql.engine;

import io.halcyon.sql.catalog.store.StorageNumbers;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.storage.Savepoints;
import io.halcyon.sql.storage.StorageTransaction.RangePart;
import io.halcyon.sql.storage.StorageTransaction.RangesRequest;
import io.halcyon.sql.storage.StorageTransaction.ScanPage;
import io.halcyon.sql.storage.StorageTransaction.ScanRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The keys of one session's temporary tables, in the memory of its router. One transaction at a
/// time changes them, in place: what was there before is kept until it ends. Owned by the session's
/// thread.
final class TemporaryRows {
  /// What an entry costs besides its bytes.
  private static final int OVERHEAD_BYTES = 100;

  private final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
  private final List<Change> undo = new ArrayList<>();
  private final Savepoints<Integer> savepoints = new Savepoints<>();
  private final ProcessMemory memory;
  private long bytes;
  // Of these: for the tables' definitions, and for those that outlast the transaction under way.
  private long definitions;
  private long keptDefinitions;

  /// @param before what the key has held; null if nothing
  private record Change(byte[] key, byte @Nullable [] before) {}

  /// All tables and the changes of one transaction may take as much as a statement.
  TemporaryRows(ProcessMemory memory) {
    this.memory = memory;
  }

  /// Returns whether a key is of a temporary table.
  static boolean has(byte[] key) {
    return StorageNumbers.isTemporary(key);
  }

  List<byte @Nullable []> get(List<byte[]> keys) {
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    keys.forEach(key -> values.add(rows.get(key)));
    return values;
  }

  ScanPage scan(ScanRequest request) {
    NavigableMap<byte[], byte[]> range = rows.subMap(request.start(), true, request.end(), false);
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    for (var entry : (request.reverse() ? range.descendingMap() : range).entrySet()) {
      if (keys.size() == request.limit()) {
        return new ScanPage(keys, values, true);
      }
      keys.add(entry.getKey());
      values.add(entry.getValue());
    }
    return new ScanPage(keys, values, false);
  }

  /// Returns the rows of ranges as long as there are fewer than are wanted now.
  List<RangePart> scanAll(RangesRequest request) {
    List<RangePart> parts = new ArrayList<>();
    int left = request.limit();
    for (KeyRange range : request.ranges()) {
      if (left <= 0) {
        parts.add(new RangePart(List.of(), List.of(), range));
        continue;
      }
      int most = Math.min(left, request.limitEach());
      ScanPage page =
          scan(
              new ScanRequest(
                  range.start(), range.toBefore(), range.part(), most, request.reverse()));
      left -= page.keys().size();
      KeyRange rest =
          page.more() && page.keys().size() < request.limitEach()
              ? range.behind(page.keys().getLast(), request.reverse())
              : null;
      parts.add(new RangePart(page.keys(), page.values(), rest));
    }
    return parts;
  }

  /// @param value null to remove the key
  void put(byte[] key, byte @Nullable [] value) {
    // What the key has held stays, to be put back.
    long more = size(key, value);
    if (bytes + more > memory.statementBytesMax()) {
      throw new SqlError(SqlState.OUT_OF_MEMORY, "temporary tables take too much memory")
          .withDetail("The limit per session is %d bytes.".formatted(memory.statementBytesMax()));
    }
    change(more);
    undo.add(new Change(key, set(key, value)));
  }

  /// Makes room for definitions of so many bytes. None is given back before the transaction ends.
  void defined(long size) {
    if (size > definitions) {
      change(size - definitions);
      definitions = size;
    }
  }

  /// A transaction has committed, and left definitions of so many bytes.
  void definitionsKept(long size) {
    keptDefinitions = Math.min(size, definitions);
    settleDefinitions();
  }

  private void settleDefinitions() {
    change(keptDefinitions - definitions);
    definitions = keptDefinitions;
  }

  private void change(long count) {
    if (count != 0) {
      memory.changeTemporary(count, bytes);
      bytes += count;
    }
  }

  private byte @Nullable [] set(byte[] key, byte @Nullable [] value) {
    return value == null ? rows.remove(key) : rows.put(key, value);
  }

  private static long size(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : OVERHEAD_BYTES + key.length + value.length;
  }

  void savepoint(String name) {
    savepoints.add(name, undo.size());
  }

  void rollbackTo(String name) {
    undoTo(savepoints.backTo(name));
  }

  void release(String name) {
    savepoints.release(name);
  }

  private void undoTo(int size) {
    while (undo.size() > size) {
      Change last = undo.removeLast();
      change(-size(last.key(), set(last.key(), last.before())));
    }
  }

  /// The transaction has committed.
  void keep() {
    undo.forEach(each -> change(-size(each.key(), each.before())));
    undo.clear();
    savepoints.clear();
  }

  /// The transaction has ended without effect; nothing happens if it has committed.
  void revert() {
    undoTo(0);
    savepoints.clear();
    settleDefinitions();
  }

  /// Forgets all rows.
  void clear() {
    keptDefinitions = 0;
    revert();
    rows.clear();
    change(-bytes);
  }
}
