package io.halcyon.sql.table.scan;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.RowLocker;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.RowLocks.LockedRows;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.scan.EntrySource.Page;
import io.halcyon.sql.table.scan.MovedRows.Move;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Locks rows that a statement has read, and returns their current versions.
///
/// In a transaction with a fixed snapshot, a concurrently modified row is a conflict, which the
/// storage layer reports. Under `READ COMMITTED` the statement continues with the row's latest
/// version, even if its primary key has changed. `KEY SHARE` returns a row as it was read, unless a
/// key column has changed.
///
/// Owned by the session's thread.
public final class TableRowLocker implements RowLocker {
  private static final int MOVES_FOLLOWED_MAX = 100;
  private static final String SAVEPOINT = "row locks";

  private final StorageTransaction transaction;
  private final ScanAccess stored;
  private final TableLayout layout;
  private final RowLock lock;
  private final DmlLockPolicy policy;
  private final boolean readCommitted;
  private final Set<Integer> needed;
  private final RowDecoder decoder;
  private final List<OutputColumn> outputs;
  private int locked;
  private boolean seesRowsOnce;

  /// @param access must specify a lock
  TableRowLocker(
      StorageTransaction transaction,
      ScanAccess stored,
      TableLayout layout,
      TableAccess access,
      DmlLockPolicy policy,
      EvaluationContext context) {
    this.transaction = transaction;
    this.stored = stored;
    this.layout = layout;
    this.lock = Objects.requireNonNull(access.lock());
    this.policy = policy;
    this.readCommitted = policy.readCommitted();
    this.outputs = access.relation().outputs();
    this.needed = access.neededColumns();
    layout.rows().parts().forEach(part -> needed.add(part.ordinal()));
    this.decoder =
        new RowDecoder(stored, layout.rows(), needed, access.relation().columns().size(), context);
  }

  /// The version of a row that its lock returned.
  ///
  /// @param asRead whether the row counts as unchanged regardless of its value
  private record LockedVersion(byte[] key, byte[] value, boolean asRead) {}

  /// @param place the row's position among those that are being locked
  private record MovedRow(int place, Move move) {
    byte[] key() {
      return move.to();
    }
  }

  /// Declares that no row is passed twice, as it can be by a join.
  TableRowLocker seeingRowsOnce() {
    seesRowsOnce = true;
    return this;
  }

  @Override
  public Locked lock(Batch rows) {
    boolean all = !lock.namedOnly() || policy.locksMoreRows(locked);
    if (!all && !(seesRowsOnce && policy.locksChangedRows())) {
      return new Locked(rows, IntStream.range(0, rows.size()).toArray(), new BitSet());
    }
    locked += rows.size();
    List<byte[]> keys = layout.primaryKeys(rows);
    if (!all) {
      return compareWithRead(rows, lockChanged(keys));
    }
    return compareWithRead(rows, lockAndRead(keys));
  }

  /// As {@link #lockAndRead}, but keeps only the locks of rows that are newer than the snapshot.
  /// The commit validates the others, which fails only if a transaction writes one from now on.
  private List<@Nullable LockedVersion> lockChanged(List<byte[]> keys) {
    transaction.savepoint(SAVEPOINT);
    LockedRows seen = stored.lock(keys, lock.strength(), lock.policy(), true);
    transaction.rollbackTo(SAVEPOINT);
    transaction.release(SAVEPOINT);
    List<byte[]> changed =
        IntStream.range(0, keys.size())
            .filter(row -> seen.changed()[row])
            .mapToObj(keys::get)
            .toList();
    Iterator<@Nullable LockedVersion> newer =
        changed.isEmpty() ? Collections.emptyIterator() : lockAndRead(changed).iterator();
    List<@Nullable LockedVersion> current = new ArrayList<>(keys.size());
    for (int row = 0; row < keys.size(); row++) {
      byte[] value = seen.values().get(row);
      if (seen.changed()[row]) {
        LockedVersion version = newer.next();
        if (version != null && !Arrays.equals(version.key, keys.get(row))) {
          // The search may have passed another row under the new key, without a lock.
          throw MovedRows.cannotFollow();
        }
        current.add(version);
      } else {
        current.add(value == null ? null : new LockedVersion(keys.get(row), value, true));
      }
    }
    return current;
  }

  /// Locks rows and returns their current versions; null for a skipped or deleted row.
  private List<@Nullable LockedVersion> lockAndRead(List<byte[]> keys) {
    LockedRows taken = stored.lockRows(keys, lock);
    List<@Nullable LockedVersion> current = new ArrayList<>(keys.size());
    List<Integer> changed = new ArrayList<>();
    for (int row = 0; row < keys.size(); row++) {
      byte[] value = taken.values().get(row);
      current.add(
          value == null
              ? null
              : new LockedVersion(
                  keys.get(row),
                  value,
                  lock.strength() == LockStrength.KEY_SHARE && !taken.changed()[row]));
      if (taken.changed()[row]) {
        changed.add(row);
      }
    }
    if (!changed.isEmpty() && lock.strength() == LockStrength.KEY_SHARE) {
      compareKeys(keys, changed, current);
    }
    if (!changed.isEmpty() && readCommitted) {
      List<@Nullable Move> moves =
          MovedRows.sinceSnapshot(transaction, layout.table(), Lists.map(changed, keys::get));
      List<MovedRow> moved = new ArrayList<>();
      for (int i = 0; i < changed.size(); i++) {
        Move move = moves.get(i);
        int row = changed.get(i);
        if (move != null && taken.reinserted()[row]) {
          // Either of the rows that had the key may have moved.
          throw MovedRows.cannotFollow();
        } else if (move != null) {
          current.set(row, null);
          moved.add(new MovedRow(row, move));
        } else if (taken.reinserted()[row]) {
          current.set(row, null);
        }
      }
      follow(moved, current);
    }
    return current;
  }

  /// A `KEY SHARE` lock conflicts only with changes of key columns. The storage layer does not
  /// report these, so they are detected here.
  private void compareKeys(
      List<byte[]> keys, List<Integer> changed, List<@Nullable LockedVersion> current) {
    List<byte @Nullable []> read = stored.peek(Lists.map(changed, keys::get));
    for (int i = 0; i < changed.size(); i++) {
      byte[] before = read.get(i);
      LockedVersion latest = current.get(changed.get(i));
      if (before != null
          && latest != null
          && !layout.changesKey(keysOf(latest.key, before), keysOf(latest.key, latest.value), 0)) {
        current.set(changed.get(i), new LockedVersion(latest.key, latest.value, true));
      } else if (before != null && !readCommitted) {
        throw concurrentUpdate();
      }
    }
  }

  private Batch keysOf(byte[] key, byte[] value) {
    return decoder.columns(
        layout.rows(), new Page(List.of(key), List.of(value), null), layout.keyColumns());
  }

  /// Follows rows to their new primary keys, locks them, and puts their versions into `current`,
  /// except for those that are skipped or were deleted. All rows take each step together.
  ///
  /// @throws SqlError 40001 if a row cannot be distinguished from another row that has used one of
  ///   its keys
  private void follow(List<MovedRow> moved, List<@Nullable LockedVersion> current) {
    List<MovedRow> left = moved;
    for (int moves = 0; !left.isEmpty(); moves++) {
      if (moves == MOVES_FOLLOWED_MAX) {
        throw MovedRows.cannotFollow();
      }
      if (Lists.any(left, row -> row.key().length == 0)) {
        throw new SqlError(
            SqlState.SERIALIZATION_FAILURE,
            "tuple to be locked was already moved to another partition due to concurrent update");
      }
      left = Lists.filter(left, row -> !MovedRows.isDeletion(layout.table(), row.move));
      left = left.isEmpty() ? left : followOneMove(left, current);
    }
  }

  /// Returns the rows that have moved further.
  private List<MovedRow> followOneMove(List<MovedRow> rows, List<@Nullable LockedVersion> current) {
    LockedRows taken = stored.lockRows(Lists.map(rows, MovedRow::key), lock);
    List<Integer> held =
        IntStream.range(0, rows.size()).filter(i -> !taken.skipped()[i]).boxed().toList();
    if (held.isEmpty()) {
      return List.of();
    }
    if (Lists.any(held, i -> taken.reinserted()[i])) {
      throw MovedRows.cannotFollow();
    }
    Iterator<@Nullable Move> later =
        MovedRows.sinceSnapshot(
                transaction, layout.table(), Lists.map(held, i -> rows.get(i).key()))
            .iterator();
    List<MovedRow> further = new ArrayList<>();
    // If one of these keys had a row in the snapshot, it may still be that row's.
    List<byte[]> mustBeNew = new ArrayList<>();
    for (int i : held) {
      MovedRow row = rows.get(i);
      byte[] value = taken.values().get(i);
      Move next = later.next();
      boolean sameTransaction = next != null && next.transaction() == row.move.transaction();
      if (next != null && (sameTransaction ? next.follows(row.move) : value == null)) {
        further.add(new MovedRow(row.place, next));
      } else if (value != null) {
        if (next == null) {
          mustBeNew.add(row.key());
        } else if (!sameTransaction) {
          throw MovedRows.cannotFollow();
        }
        current.set(row.place, new LockedVersion(row.key(), value, false));
      }
    }
    if (!mustBeNew.isEmpty() && stored.peek(mustBeNew).stream().anyMatch(Objects::nonNull)) {
      throw MovedRows.cannotFollow();
    }
    return further;
  }

  private Locked compareWithRead(Batch rows, List<@Nullable LockedVersion> current) {
    int[] places =
        IntStream.range(0, rows.size()).filter(row -> current.get(row) != null).toArray();
    List<Batch> parts = new ArrayList<>();
    List<LockedVersion> present = current.stream().filter(Objects::nonNull).toList();
    List<LockedVersion> compared = Lists.filter(present, row -> !row.asRead);
    Batch left = places.length == rows.size() ? rows : rows.select(places, places.length);
    Batch latest =
        decoder.decoded(
            layout.rows(),
            new Page(
                Lists.map(compared, LockedVersion::key),
                Lists.map(compared, LockedVersion::value),
                lock));
    BitSet changed = new BitSet();
    int[] slots = new int[places.length];
    for (int row = 0, slot = 0; row < places.length; row++) {
      if (!present.get(row).asRead) {
        slots[row] = slot++;
        changed.set(row, differs(left, row, latest, slots[row]));
      }
    }
    if (changed.isEmpty()) {
      return new Locked(left, places, changed);
    }
    for (int row = 0; row < places.length; row++) {
      parts.add(
          changed.get(row)
              ? latest.between(slots[row], slots[row] + 1)
              : left.between(row, row + 1));
    }
    return new Locked(Batches.concat(parts, outputs), places, changed);
  }

  private boolean differs(Batch before, int row, Batch latest, int slot) {
    return Lists.any(
        needed,
        column ->
            !Objects.equals(
                before.columns().get(column).get(row), latest.columns().get(column).get(slot)));
  }

  public static SqlError concurrentUpdate() {
    return new SqlError(
            SqlState.SERIALIZATION_FAILURE, "could not serialize access due to concurrent update")
        .withHint("The transaction might succeed if retried.");
  }
}
