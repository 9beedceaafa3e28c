package io.halcyon.sql.table.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.index.IndexLayout;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import io.halcyon.sql.table.KeyText;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.ExclusionIndex.ConflictingKeys;
import io.halcyon.sql.table.scan.DmlLockPolicy;
import io.halcyon.sql.table.scan.EntrySource;
import io.halcyon.sql.table.scan.RowSource;
import io.halcyon.sql.table.scan.TableRowLocker;
import io.halcyon.sql.table.scan.TransactionTables;
import io.halcyon.sql.table.write.DeferredConstraints;
import io.halcyon.sql.table.write.StatementWrites;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Enforces exclusion constraints in one transaction. New entries are checked at the end of their
/// statement, or at commit if the constraint is deferred. Owned by the session's thread.
public final class ExclusionConstraints {

  /// The memory overhead of a retained key, excluding its bytes.
  private static final int KEY_BYTES = 24;

  /// Beyond this many entries, checks are validated instead of repeated at commit.
  private static final int REPEATED_MAX = 100_000;

  /// A statement that takes no locks waits at its commit for at most this many groups.
  private static final int AWAITED_GROUPS_MAX = 1_000;

  private static final String SAVEPOINT = "exclusion check";

  private final TableModifier tableModifier;
  private final StatementWrites writes;
  // The entries whose check is repeated at commit, by constraint id and storage.
  private final Map<List<Integer>, UncheckedEntries> repeated = new LinkedHashMap<>();
  private int repeatedCount;

  /// The keys of the entries that a statement has written, in row order.
  record UncheckedEntries(TableDescriptor table, IndexDescriptor index, List<byte[]> keys) {}

  ExclusionConstraints(TableModifier tableModifier, StatementWrites writes) {
    this.writes = writes;
    this.tableModifier = tableModifier;
  }

  /// Records inserted or updated rows for the check at the end of the statement.
  ///
  /// @param before the old rows; null for an insert
  void onRowsWritten(TableDescriptor table, @Nullable Batch before, Batch rows) {
    for (IndexDescriptor index : table.indexes()) {
      if (index.excludes()) {
        if (before != null) {
          onReleased(table, index, () -> newKeys(table, index, rows, before));
        }
        List<byte[]> keys = newKeys(table, index, before, rows);
        tableModifier.retained().accountMemory(bytes(keys));
        tableModifier
            .currentStatement()
            .unchecked
            .computeIfAbsent(index.id(), _ -> new UncheckedEntries(table, index, new ArrayList<>()))
            .keys()
            .addAll(keys);
      }
    }
  }

  void onRowsRemoved(TableDescriptor table, Batch rows) {
    for (IndexDescriptor index : table.indexes()) {
      if (index.excludes()) {
        onReleased(table, index, () -> newKeys(table, index, null, rows));
      }
    }
  }

  private void onReleased(
      TableDescriptor table, IndexDescriptor index, Supplier<List<byte[]>> released) {
    DmlStatementState statement = tableModifier.currentStatement();
    UncheckedEntries written = statement.unchecked.get(index.id());
    if (written != null && !index.deferrable() && tableModifier.changes().records(table)) {
      List<byte[]> keys = released.get();
      tableModifier.retained().accountMemory(bytes(keys));
      statement
          .released
          .computeIfAbsent(index.id(), _ -> new ReleasedEntries())
          .add(keys, written.keys().size());
    }
  }

  private static long bytes(List<byte[]> keys) {
    return keys.stream().mapToLong(key -> KEY_BYTES + key.length).sum();
  }

  private void requireReplicableOrder(UncheckedEntries written) {
    ReleasedEntries released =
        tableModifier.currentStatement().released.remove(written.index().id());
    if (released == null) {
      return;
    }
    TableLayout layout = tableModifier.layout(written.table().id());
    byte[] key =
        released.findWrittenTooEarly(
            new ExclusionEntries(layout.indexNumbered(written.index().number()).entries()),
            written.keys(),
            tableModifier.context().expressionMemory());
    if (key != null) {
      ConflictFormatter formatter = formatter(written.table(), written.index());
      throw violation(
              formatter,
              "Key %s conflicts with a key that the statement removes later."
                  .formatted(formatter.key(key)))
          .withHint("The table is published, and subscribers check each row. Use DEFERRABLE.");
    }
  }

  /// Runs or defers the checks of the statement that has ended.
  void endStatement() {
    for (UncheckedEntries each : tableModifier.currentStatement().unchecked.values()) {
      requireReplicableOrder(each);
      long bytes = bytes(each.keys());
      if (bytes > 0) {
        tableModifier
            .deferredConstraints()
            .runOrDefer(
                new DeferredConstraints.PendingAction(
                    each.index(),
                    each.table().id(),
                    bytes,
                    () -> check(each.table(), each.index(), each.keys())));
      }
    }
    tableModifier.currentStatement().unchecked.clear();
  }

  /// Returns the keys in an index that rows did not have before.
  List<byte[]> newKeys(
      TableDescriptor table, IndexDescriptor index, @Nullable Batch before, Batch rows) {
    List<byte @Nullable []> old =
        before == null ? null : tableModifier.keys(table, index.number(), before);
    List<byte @Nullable []> current = tableModifier.keys(table, index.number(), rows);
    List<byte[]> moved = new ArrayList<>();
    for (int row = 0; row < current.size(); row++) {
      byte[] key = current.get(row);
      if (key != null && (old == null || !Arrays.equals(key, old.get(row)))) {
        moved.add(key);
      }
    }
    return moved;
  }

  /// Returns whether a row would violate the constraint if it were inserted.
  public boolean wouldConflict(TableDescriptor table, IndexDescriptor index, Batch row) {
    byte[] key = tableModifier.uniqueKeys(table, index.number(), row).getFirst();
    if (key == null) {
      return false;
    }
    return lastingConflict(table, () -> findConflictWith(table, index, key), List::of) != null;
  }

  private byte @Nullable [] findConflictWith(
      TableDescriptor table, IndexDescriptor index, byte[] key) {
    if (!tableModifier.repeatsChecksAtCommit()) {
      return entries(table, index, true).findConflictWith(key);
    }
    ExclusionIndex entries = entries(table, index, false);
    lockGroups(table, entries, List.of(key));
    // A new snapshot shows the rows of the transactions that held the lock.
    long snapshot = tableModifier.transaction().swapSnapshot(0);
    byte[] conflict = entries.findConflictWith(key);
    var _ = tableModifier.transaction().swapSnapshot(snapshot);
    return conflict;
  }

  /// Returns a conflict whose entries no open transaction is removing; null if there is none. It
  /// waits without the locks of the search, because the remover may go on to write in the group.
  ///
  /// @throws SqlError 40001 if an entry has been removed, and the search cannot see that
  private <C> @Nullable C lastingConflict(
      TableDescriptor table, Supplier<@Nullable C> search, Function<C, List<byte[]>> keysOf) {
    StorageTransaction transaction = tableModifier.transaction();
    boolean repeatable = tableModifier.repeatsChecksAtCommit();
    // Another round follows only the commit of another transaction.
    while (true) {
      if (repeatable) {
        transaction.savepoint(SAVEPOINT);
      }
      C conflict = search.get();
      if (repeatable) {
        if (conflict != null) {
          transaction.rollbackTo(SAVEPOINT);
        }
        transaction.release(SAVEPOINT);
      }
      if (conflict == null || !writes.awaitRemovals(table, keysOf.apply(conflict))) {
        return conflict;
      }
      if (!repeatable) {
        throw TableRowLocker.concurrentUpdate();
      }
      tableModifier.context().expressionMemory().checkNotCancelled();
    }
  }

  private ExclusionIndex entries(TableDescriptor table, IndexDescriptor index, boolean validated) {
    EntryLayout layout = tableModifier.layout(table.id()).indexNumbered(index.number()).entries();
    return new ExclusionIndex(
        tableModifier.transaction(),
        tableModifier.storageOf(table),
        layout,
        tableModifier.context().expressionMemory(),
        validated);
  }

  /// A transaction that locks unique keys also locks the groups. It then waits for concurrent
  /// writers instead of failing at commit.
  private void lockGroups(TableDescriptor table, ExclusionIndex entries, List<byte[]> keys) {
    DmlLockPolicy locks = tableModifier.tables().locks();
    if (locks.locksKeys()) {
      List<byte[]> groups = entries.groupLockKeys(keys);
      var _ =
          EntrySource.read(
              tableModifier.storageOf(table), groups, locks.lockForUniqueKeys(groups.size()));
    } else if (tableModifier.isolation() == Isolation.READ_COMMITTED
        && keys.size() <= AWAITED_GROUPS_MAX) {
      // A write of the lock key makes the commit wait for its holder, without another round trip.
      entries
          .groupLockKeys(keys)
          .forEach(group -> tableModifier.storageOf(table).putDerived(group, null));
    }
  }

  boolean hasChecksToRepeat() {
    return !repeated.isEmpty();
  }

  /// Repeats the checks that were not validated, unless their index has been dropped or rebuilt.
  void repeatChecks() {
    for (UncheckedEntries each : repeated.values()) {
      if (tableModifier.catalog().find(each.table().id()) instanceof TableDescriptor table
          && table.storage() == each.table().storage()) {
        for (IndexDescriptor index : table.indexes()) {
          if (index.id() == each.index().id() && index.storage() == each.index().storage()) {
            requireNoConflict(
                table,
                index,
                each.keys(),
                findConflictAt(entries(table, index, true), each.keys()));
          }
        }
      }
    }
  }

  private void check(TableDescriptor table, IndexDescriptor index, List<byte[]> keys) {
    boolean repeats =
        tableModifier.repeatsChecksAtCommit() && repeatedCount + keys.size() <= REPEATED_MAX;
    ExclusionIndex entries = entries(table, index, !repeats);
    ConflictingKeys conflict =
        lastingConflict(
            table,
            () -> {
              lockGroups(table, entries, keys);
              return findConflictAt(entries, keys);
            },
            found -> List.of(found.first(), found.second()));
    requireNoConflict(table, index, keys, conflict);
    if (repeats) {
      repeatedCount += keys.size();
      repeated
          .computeIfAbsent(
              List.of(index.id(), table.storage(), index.storage()),
              _ -> new UncheckedEntries(table, index, new ArrayList<>()))
          .keys()
          .addAll(keys);
    }
  }

  private @Nullable ConflictingKeys findConflictAt(ExclusionIndex entries, List<byte[]> keys) {
    tableModifier.refreshSnapshot();
    return entries.findConflictAt(keys);
  }

  private void requireNoConflict(
      TableDescriptor table,
      IndexDescriptor index,
      List<byte[]> keys,
      @Nullable ConflictingKeys conflict) {
    if (conflict == null) {
      return;
    }
    List<Bytes> own = Lists.map(keys, Bytes::new);
    boolean firstIsLater =
        own.indexOf(new Bytes(conflict.first())) > own.indexOf(new Bytes(conflict.second()));
    ConflictFormatter formatter = formatter(table, index);
    throw violation(
        formatter,
        "Key %s conflicts with existing key %s."
            .formatted(
                formatter.key(firstIsLater ? conflict.first() : conflict.second()),
                formatter.key(firstIsLater ? conflict.second() : conflict.first())));
  }

  private ConflictFormatter formatter(TableDescriptor table, IndexDescriptor index) {
    return new ConflictFormatter(
        tableModifier.storageOf(table),
        tableModifier.layout(table.id()),
        index,
        tableModifier.context());
  }

  private SqlError violation(ConflictFormatter formatter, String detail) {
    return formatter.error(
        tableModifier.schemaOf(formatter.table().table()),
        "conflicting key value violates exclusion constraint \"%s\""
            .formatted(formatter.index().name()),
        detail);
  }

  /// Checks that no two rows of the table conflict.
  ///
  /// @throws SqlError 23P01
  public static void requireNoConflicts(
      TransactionTables transaction,
      TableLayout table,
      IndexDescriptor index,
      String schema,
      EvaluationContext context) {
    ScanAccess stored = transaction.storageOf(table.table());
    ConflictingKeys conflict =
        new ExclusionIndex(
                transaction.storage(),
                stored,
                table.indexNumbered(index.number()).entries(),
                context.expressionMemory(),
                true)
            .findConflict();
    if (conflict != null) {
      ConflictFormatter formatter = new ConflictFormatter(stored, table, index, context);
      throw formatter.error(
          schema,
          "could not create exclusion constraint \"%s\"".formatted(index.name()),
          "Key %s conflicts with key %s."
              .formatted(formatter.key(conflict.first()), formatter.key(conflict.second())));
    }
  }

  /// Formats conflicting entries as PostgreSQL's error messages do.
  private record ConflictFormatter(
      ScanAccess transaction, TableLayout table, IndexDescriptor index, EvaluationContext context) {

    SqlError error(String schema, String message, String detail) {
      return new SqlError(SqlState.EXCLUSION_VIOLATION, message)
          .about(new SqlError.Subject(schema, table.table().name(), null, null, index.name()))
          .withDetail(detail);
    }

    /// Reads the row, because a key does not preserve every value exactly.
    String key(byte[] key) {
      IndexLayout layout = table.indexNumbered(index.number());
      Batch row = row(layout.entries(), key);
      List<BoundExpression> parts =
          Lists.map(index.written(), part -> layout.subjects().get(index.parts().indexOf(part)));
      @Nullable Object[] values = new @Nullable Object[parts.size()];
      for (int i = 0; i < values.length; i++) {
        values[i] =
            CompiledExpression.of(parts.get(i), row.columns().size())
                .evaluate(row, table.keyContext(index.number(), context))
                .get(0);
      }
      return KeyText.of(
          KeyText.names(table.table(), index.written(), context),
          Lists.map(parts, BoundExpression::type),
          values,
          context);
    }

    private Batch row(EntryLayout entries, byte[] key) {
      TableAccess all = TableAccess.whole(table.table().relation(""), List.of(), 1);
      EntrySource one =
          new EntrySource(
              transaction, KeyRange.points(List.of(key)), EntrySource.RangeReadOptions.ALL, null);
      try (RowSource rows = new RowSource(transaction, table, entries, one, all, context)) {
        return Objects.requireNonNull(rows.next());
      }
    }
  }
}
