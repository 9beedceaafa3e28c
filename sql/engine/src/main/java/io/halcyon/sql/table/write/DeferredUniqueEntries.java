package io.halcyon.sql.table.write;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.Places;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.storage.RowLocks.InsertLock;
import io.halcyon.sql.storage.RowLocks.LockedRows;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Tracks entries of deferrable unique indexes that duplicated another row's key when they were
/// written (docs/internals/sql-execution.md#constraints). Such a *displaced* entry is stored
/// temporarily under its *own* key, which is the unique key followed by the primary key. When the
/// constraint is checked, the entry moves to the *shared* key or the transaction fails. Committed
/// data therefore looks like that of any unique index. Owned by the session's thread.
public final class DeferredUniqueEntries {
  /// The memory overhead of an entry, excluding its keys and values.
  private static final int ENTRY_BYTES = 128;

  private final StatementWrites writes;
  private final Consumer<DeferredConstraints.PendingAction> deferCheck;
  private final IntConsumer beforeMove;
  // All own keys that were ever written. A rollback to a savepoint may have removed some, so only a
  // read shows which still exist.
  private final Set<Bytes> ownKeysWritten = new HashSet<>(0);

  /// @param values the values of the unique columns
  private record Entry(Places places, @Nullable Object[] values) {}

  /// @param deferCheck receives the deferred checks
  /// @param beforeMove receives the table id before entries are moved
  public DeferredUniqueEntries(
      StatementWrites writes,
      Consumer<DeferredConstraints.PendingAction> deferCheck,
      IntConsumer beforeMove) {
    this.writes = writes;
    this.deferCheck = deferCheck;
    this.beforeMove = beforeMove;
  }

  /// Returns the key, shared or own, under which each row's entry is currently stored.
  List<byte @Nullable []> currentKeys(TableDescriptor table, List<Places> rows) {
    List<byte @Nullable []> keys = new ArrayList<>(Lists.map(rows, Places::shared));
    List<Integer> maybeDisplaced =
        IntStream.range(0, ownKeysWritten.isEmpty() ? 0 : rows.size())
            .filter(row -> ownKeysWritten.contains(new Bytes(rows.get(row).own())))
            .boxed()
            .toList();
    List<byte @Nullable []> found =
        writes.to(table).getOwn(Lists.map(maybeDisplaced, row -> rows.get(row).own()));
    for (int i = 0; i < maybeDisplaced.size(); i++) {
      if (found.get(i) != null) {
        keys.set(maybeDisplaced.get(i), rows.get(maybeDisplaced.get(i)).own());
      }
    }
    return keys;
  }

  /// Returns each row's current key if the update leaves its entry in place, and null otherwise.
  ///
  /// @param old the result of {@link #currentKeys} for the old rows
  static List<byte @Nullable []> unchangedKeys(List<Places> rows, List<byte @Nullable []> old) {
    List<byte @Nullable []> keys = new ArrayList<>();
    for (int row = 0; row < rows.size(); row++) {
      byte[] key = old.get(row);
      keys.add(
          Arrays.equals(key, rows.get(row).shared()) || Arrays.equals(key, rows.get(row).own())
              ? key
              : null);
    }
    return keys;
  }

  /// Assigns keys to the entries that have none. The rows' old entries must already be deleted.
  ///
  /// @param keys its nulls are replaced with the assigned keys
  /// @param values returns the values of a row's unique columns
  /// @param duplicate creates the unique violation for such values
  void assignKeys(
      EntryLayout index,
      List<Places> rows,
      List<byte @Nullable []> keys,
      IntFunction<@Nullable Object[]> values,
      Function<@Nullable Object[], SqlError> duplicate) {
    List<Integer> unassigned =
        IntStream.range(0, rows.size()).filter(row -> keys.get(row) == null).boxed().toList();
    // An entry whose key another transaction has locked is displaced too. Only its check waits.
    LockedRows found =
        writes
            .to(index.table())
            .claim(
                Lists.map(unassigned, row -> rows.get(row).shared()), InsertLock.ABSENT_AND_FREE);
    Set<Bytes> taken = new HashSet<>();
    List<Entry> displaced = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < unassigned.size(); i++) {
      int row = unassigned.get(i);
      Places places = rows.get(row);
      boolean vacant =
          found.values().get(i) == null
              && !found.skipped()[i]
              && taken.add(new Bytes(places.shared()));
      keys.set(row, vacant ? places.shared() : places.own());
      if (!vacant) {
        ownKeysWritten.add(new Bytes(places.own()));
        displaced.add(new Entry(places, values.apply(row)));
        bytes +=
            ENTRY_BYTES + 2L * places.own().length + SizeEstimator.of(displaced.getLast().values());
      }
    }
    if (!displaced.isEmpty()) {
      TableDescriptor table = index.table();
      deferCheck.accept(
          new DeferredConstraints.PendingAction(
              index.index(),
              table.id(),
              bytes,
              () -> moveToSharedKeys(table, displaced, duplicate)));
    }
  }

  /// Moves the entries that are still displaced to their shared keys.
  private void moveToSharedKeys(
      TableDescriptor table,
      List<Entry> entries,
      Function<@Nullable Object[], SqlError> duplicate) {
    beforeMove.accept(table.id());
    StatementWrites.TableWrites stored = writes.to(table);
    List<byte @Nullable []> own = stored.getOwn(Lists.map(entries, each -> each.places().own()));
    List<Integer> remaining =
        IntStream.range(0, entries.size()).filter(i -> own.get(i) != null).boxed().toList();
    List<byte @Nullable []> shared =
        stored.claim(Lists.map(remaining, i -> entries.get(i).places().shared()));
    Set<Bytes> taken = new HashSet<>();
    for (int i = 0; i < remaining.size(); i++) {
      Entry entry = entries.get(remaining.get(i));
      if (shared.get(i) != null || !taken.add(new Bytes(entry.places().shared()))) {
        throw duplicate.apply(entry.values());
      }
      stored.writeDerived(entry.places().own(), null);
      stored.put(entry.places().shared(), Objects.requireNonNull(own.get(remaining.get(i))));
    }
  }
}
