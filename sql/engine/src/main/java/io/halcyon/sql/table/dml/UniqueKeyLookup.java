package io.halcyon.sql.table.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.RowLocks.InsertLock;
import io.halcyon.sql.storage.RowLocks.LockedRows;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.scan.BatchCollector;
import io.halcyon.sql.table.scan.EntrySource;
import io.halcyon.sql.table.scan.EntrySource.Page;
import io.halcyon.sql.table.scan.EntrySource.RangeReadOptions;
import io.halcyon.sql.table.scan.RowDecoder;
import io.halcyon.sql.table.scan.RowSource;
import io.halcyon.sql.table.scan.TableRowLocker;
import io.halcyon.sql.table.write.StatementWrites;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the rows of one table that have given unique keys, in order to modify them.
///
/// It keeps no lock on an existing entry of a secondary index, because every statement locks a row
/// before its entries (docs/internals/two-phase-commit.md#lock-order). Owned by the session's
/// thread.
public final class UniqueKeyLookup {
  /// A lookup is repeated only after another transaction has committed a change of its keys.
  private static final int ROUNDS_MAX = 100;

  private final TableModifier tableModifier;
  private final StatementWrites writes;
  private final TableDescriptor table;
  private final EvaluationContext context;

  /// The result of a lookup.
  ///
  /// @param entries the value of each key; null for an absent entry
  /// @param rowsAt returns the rows of some of the keys, as {@link UniqueKeyLookup#rowsAt} does
  public record Found(List<byte @Nullable []> entries, Function<List<byte[]>, Batch> rowsAt) {}

  UniqueKeyLookup(
      TableModifier tableModifier,
      StatementWrites writes,
      TableDescriptor table,
      EvaluationContext context) {
    this.tableModifier = tableModifier;
    this.writes = writes;
    this.table = table;
    this.context = context;
  }

  /// Looks up the arbiter keys of `DO NOTHING`, and returns their current values; null for an
  /// absent entry. A transaction that locks its inserts waits for others that are inserting or
  /// deleting the keys.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if an entry is newer than a `REPEATABLE READ`
  ///   snapshot
  public List<byte @Nullable []> entries(List<byte[]> keys) {
    return claim(keys, InsertLock.ABSENT);
  }

  /// Waits for the deletes that {@link #entries} has not waited for, because it took no locks. A
  /// skipped row is not written, so the commit would not wait either.
  ///
  /// @param entries the values of `keys`
  /// @throws io.halcyon.sql.error.SqlError 40001 if one has committed; a retry finds the key free
  public void awaitDeletes(List<byte[]> keys, List<byte @Nullable []> entries) {
    if (tableModifier.tables().locks().locksInsertedKeys(table, keys.size())) {
      return;
    }
    List<byte[]> found =
        IntStream.range(0, keys.size())
            .filter(i -> entries.get(i) != null)
            .mapToObj(keys::get)
            .toList();
    if (writes.awaitRemovals(table, found)) {
      throw TableRowLocker.concurrentUpdate();
    }
  }

  /// As {@link #entries}, for the arbiter of `DO UPDATE`.
  public Found forUpdate(int index, List<byte[]> keys) {
    if (locksRowsByEntries(index, keys)) {
      return lockRowsByEntries(index, keys);
    }
    List<byte @Nullable []> entries;
    if (index != IndexDescriptor.PRIMARY) {
      entries = entries(keys);
    } else if (tableModifier.tables().locks().locksKeys()) {
      entries = writes.to(table).get(keys);
    } else {
      entries = claim(keys, InsertLock.ALL);
    }
    return new Found(entries, existing -> rowsAt(index, existing));
  }

  /// Checks that proposed rows share the keys of unique indexes only with equal values.
  ///
  /// @param entries the values of `keys`
  public void requireNoCollision(
      List<IndexDescriptor> indexes,
      Batch rows,
      List<byte[]> keys,
      List<byte @Nullable []> entries) {
    for (IndexDescriptor index : indexes) {
      EntryLayout layout = tableModifier.layout(table.id()).indexNumbered(index.number()).entries();
      if (!layout.lossyParts().isEmpty()) {
        LossyKeys.requireNoCollision(
            layout, rows, tableModifier.uniqueKeys(table, index.number(), rows), keys, entries);
      }
    }
  }

  /// Returns the rows that have keys of a unique index, in the order of the keys and with their
  /// stored values.
  public Batch rowsAt(int index, List<byte[]> keys) {
    if (locksRowsByEntries(index, keys)) {
      return lockRowsByEntries(index, keys).rowsAt().apply(keys);
    }
    tableModifier.tables().counts().lookedUp(table, index, 0, keys.size());
    return read(index, keys, tableModifier.tables().locks().lockForUniqueKeys(keys.size()));
  }

  private boolean locksRowsByEntries(int index, List<byte[]> keys) {
    return index != IndexDescriptor.PRIMARY
        && tableModifier.tables().locks().lockForUniqueKeys(keys.size()) != null;
  }

  private List<byte @Nullable []> claim(List<byte[]> keys, InsertLock kind) {
    LockedRows found = writes.to(table).claim(keys, kind);
    for (int i = 0; tableModifier.isolation() == Isolation.SNAPSHOT && i < keys.size(); i++) {
      if (found.changed()[i] && found.values().get(i) != null) {
        throw TableRowLocker.concurrentUpdate();
      }
    }
    return found.values();
  }

  /// Locks the absent keys, and the rows of the others. A key is looked up again if its row has
  /// given it up before the lock was granted.
  private Found lockRowsByEntries(int index, List<byte[]> keys) {
    Map<Bytes, byte @Nullable []> entries = new HashMap<>();
    Map<Bytes, Integer> places = new HashMap<>();
    List<Batch> locked = new ArrayList<>();
    int count = 0;
    List<byte[]> open = keys;
    for (int rounds = 0; !open.isEmpty(); rounds++) {
      if (rounds == ROUNDS_MAX) {
        throw TableRowLocker.concurrentUpdate();
      }
      Page stored = lookUp(open, entries);
      if (stored.keys().isEmpty()) {
        break;
      }
      locked.add(read(IndexDescriptor.PRIMARY, primaryKeys(index, stored), RowLock.CHANGE));
      for (byte[] key : tableModifier.keys(table, index, locked.getLast())) {
        if (key != null) {
          places.put(new Bytes(key), count);
        }
        count++;
      }
      open = Lists.filter(stored.keys(), key -> !places.containsKey(new Bytes(key)));
    }
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    keys.forEach(key -> values.add(entries.get(new Bytes(key))));
    return new Found(values, wanted -> select(index, locked, places, wanted));
  }

  /// Records the values of keys in `entries`, and returns the entries that exist.
  private Page lookUp(List<byte[]> keys, Map<Bytes, byte @Nullable []> entries) {
    List<byte @Nullable []> values = entries(keys);
    Page stored = new Page(new ArrayList<>(), new ArrayList<>(), null);
    for (int i = 0; i < keys.size(); i++) {
      byte[] value = values.get(i);
      entries.put(new Bytes(keys.get(i)), value);
      if (value != null) {
        stored.keys().add(keys.get(i));
        stored.values().add(value);
      }
    }
    return stored;
  }

  private List<byte[]> primaryKeys(int index, Page entries) {
    TableLayout layout = tableModifier.layout(table.id());
    RowDecoder decoder =
        new RowDecoder(
            tableModifier.storageOf(table),
            layout.rows(),
            Set.of(),
            table.columns().size(),
            context);
    return layout.primaryKeys(decoder.keyColumns(layout.indexNumbered(index).entries(), entries));
  }

  private Batch select(
      int index, List<Batch> locked, Map<Bytes, Integer> places, List<byte[]> keys) {
    int[] rows =
        keys.stream()
            .map(key -> places.get(new Bytes(key)))
            .filter(Objects::nonNull)
            .mapToInt(Integer::intValue)
            .toArray();
    tableModifier.tables().counts().lookedUp(table, index, 0, rows.length);
    return Batches.concat(locked, tableModifier.relationWithStoredValues(table).outputs())
        .select(rows, rows.length);
  }

  /// @param lock the lock to take on the keys as they are read; null for none
  private Batch read(int index, List<byte[]> keys, @Nullable RowLock lock) {
    EntryLayout layout = tableModifier.layout(table.id()).indexNumbered(index).entries();
    RelationDescriptor relation = tableModifier.relationWithStoredValues(table);
    TableAccess access = TableAccess.whole(relation, List.of(), Long.MAX_VALUE);
    EntrySource entries =
        new EntrySource(
            tableModifier.storageOf(table), KeyRange.points(keys), RangeReadOptions.ALL, lock);
    RowSource rows =
        tableModifier
            .tables()
            .lockingSource(layout, entries, access.locking(RowLock.CHANGE), context);
    return Batches.concat(
        BatchCollector.collect(rows, Long.MAX_VALUE, context.expressionMemory()),
        relation.outputs());
  }
}
