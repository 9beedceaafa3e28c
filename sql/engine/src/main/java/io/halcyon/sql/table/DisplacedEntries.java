package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.Places;
import io.halcyon.sql.encoding.EntryWrites;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.Footprint;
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
final class DisplacedEntries {
  /// The memory overhead of an entry, excluding its keys and values.
  private static final int ENTRY_BYTES = 128;

  private final EntryWrites writes;
  private final Consumer<Deferrals.Due> later;
  private final IntConsumer moving;
  // All own keys that were ever written. A rollback to a savepoint may have removed some, so only a
  // read shows which still exist.
  private final Set<Bytes> used = new HashSet<>(0);

  /// @param values the values of the unique columns
  private record Entry(Places places, @Nullable Object[] values) {}

  /// @param later receives the deferred checks
  /// @param moving receives the table id before entries are moved
  DisplacedEntries(EntryWrites writes, Consumer<Deferrals.Due> later, IntConsumer moving) {
    this.writes = writes;
    this.later = later;
    this.moving = moving;
  }

  /// Returns the key, shared or own, under which each row's entry is currently stored.
  List<byte @Nullable []> located(List<Places> rows) {
    List<byte @Nullable []> keys = new ArrayList<>(Lists.map(rows, Places::shared));
    List<Integer> doubtful =
        IntStream.range(0, used.isEmpty() ? 0 : rows.size())
            .filter(row -> used.contains(new Bytes(rows.get(row).own())))
            .boxed()
            .toList();
    List<byte @Nullable []> found = read(Lists.map(doubtful, row -> rows.get(row).own()));
    for (int i = 0; i < doubtful.size(); i++) {
      if (found.get(i) != null) {
        keys.set(doubtful.get(i), rows.get(doubtful.get(i)).own());
      }
    }
    return keys;
  }

  /// Returns each row's current key if the update leaves its entry in place, and null otherwise.
  ///
  /// @param old the result of {@link #located} for the old rows
  static List<byte @Nullable []> staying(List<Places> rows, List<byte @Nullable []> old) {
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
  void place(
      EntryLayout index,
      List<Places> rows,
      List<byte @Nullable []> keys,
      IntFunction<@Nullable Object[]> values,
      Function<@Nullable Object[], SqlError> duplicate) {
    List<Integer> open =
        IntStream.range(0, rows.size()).filter(row -> keys.get(row) == null).boxed().toList();
    List<byte @Nullable []> found = read(Lists.map(open, row -> rows.get(row).shared()));
    Set<Bytes> taken = new HashSet<>();
    List<Entry> displaced = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < open.size(); i++) {
      int row = open.get(i);
      Places places = rows.get(row);
      boolean vacant = found.get(i) == null && taken.add(new Bytes(places.shared()));
      keys.set(row, vacant ? places.shared() : places.own());
      if (!vacant) {
        used.add(new Bytes(places.own()));
        displaced.add(new Entry(places, values.apply(row)));
        bytes +=
            ENTRY_BYTES + 2L * places.own().length + Footprint.of(displaced.getLast().values());
      }
    }
    if (!displaced.isEmpty()) {
      int table = index.table().id();
      later.accept(
          new Deferrals.Due(
              index.index(), table, bytes, () -> settle(table, displaced, duplicate)));
    }
  }

  /// Moves the entries that are still displaced to their shared keys.
  private void settle(
      int table, List<Entry> entries, Function<@Nullable Object[], SqlError> duplicate) {
    moving.accept(table);
    List<byte @Nullable []> own = read(Lists.map(entries, each -> each.places().own()));
    List<Integer> left =
        IntStream.range(0, entries.size()).filter(i -> own.get(i) != null).boxed().toList();
    List<byte @Nullable []> shared = read(Lists.map(left, i -> entries.get(i).places().shared()));
    Set<Bytes> taken = new HashSet<>();
    for (int i = 0; i < left.size(); i++) {
      Entry entry = entries.get(left.get(i));
      if (shared.get(i) != null || !taken.add(new Bytes(entry.places().shared()))) {
        throw duplicate.apply(entry.values());
      }
      writes.derive(entry.places().own(), null);
      writes.put(entry.places().shared(), Objects.requireNonNull(own.get(left.get(i))));
    }
  }

  private List<byte @Nullable []> read(List<byte[]> keys) {
    return keys.isEmpty() ? List.of() : writes.get(keys);
  }
}
