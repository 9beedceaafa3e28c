package io.halcyon.sql.table.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.SpillingMap;
import io.halcyon.sql.table.write.StatementWriteBuffer;
import io.halcyon.sql.table.write.TableWriter;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The DML statements that are suspended until a function returns. Keeps their writes and the
/// function's from undoing each other. Owned by the session's thread.
final class SuspendedStatements {
  private final TableModifier tableModifier;
  private final StatementWriteBuffer writes;
  // The innermost first.
  private final Deque<DmlStatementState> suspended = new ArrayDeque<>();

  SuspendedStatements(TableModifier tableModifier, StatementWriteBuffer writes) {
    this.tableModifier = tableModifier;
    this.writes = writes;
  }

  boolean isEmpty() {
    return suspended.isEmpty();
  }

  void push(DmlStatementState statement) {
    suspended.push(statement);
  }

  DmlStatementState pop() {
    return suspended.pop();
  }

  /// Checks and records rows that the current statement is about to write.
  ///
  /// @param before the rows as the statement read them, with their stored values; null for new rows
  /// @throws SqlError 27000 if a function has modified the rows since, because its change would be
  ///   lost
  void beforeWrite(TableDescriptor table, @Nullable Batch before) {
    SpillingMap modified = tableModifier.currentStatement().modifiedByNested;
    if (suspended.isEmpty() && modified == null) {
      return;
    }
    List<Bytes> keys = new ArrayList<>();
    if (before != null) {
      for (byte[] key : tableModifier.keys(table, IndexDescriptor.PRIMARY, before)) {
        keys.add(new Bytes(Objects.requireNonNull(key)));
      }
      if (modified != null) {
        requireUnmodified(table, before, keys, modified);
      }
    }
    notifySuspended(table, keys);
  }

  private void requireUnmodified(
      TableDescriptor table, Batch before, List<Bytes> keys, SpillingMap modified) {
    for (int row = 0; row < keys.size(); row++) {
      if (modified.contains(keys.get(row).array())) {
        byte[] stored = writes.to(table).get(List.of(keys.get(row).array())).getFirst();
        if (stored == null || !RowVersions.sameColumns(stored, TableWriter.stored(before, row))) {
          throw new SqlError(
                  SqlState.TRIGGERED_DATA_CHANGE_VIOLATION,
                  "tuple to be changed was already modified by an operation triggered by the current command")
              .withHint(
                  "Consider using an AFTER trigger instead of a BEFORE trigger to propagate changes to other rows.");
        }
      }
    }
  }

  private void notifySuspended(TableDescriptor table, List<Bytes> keys) {
    for (DmlStatementState outer : List.copyOf(suspended)) {
      if (outer.bufferedTables.contains(table.id())) {
        throw SqlError.unsupported(
                ("a function that modifies \"%s\" while a MERGE or multi-part statement modifies "
                        + "it")
                    .formatted(table.name()))
            .withHint("Use an AFTER trigger instead.");
      }
      tableModifier
          .catalog()
          .partitions()
          .withAncestors(table)
          .forEach(each -> outer.beforeWrite.accept(each.id()));
      for (Bytes key : keys) {
        if (outer.modifiedByNested == null) {
          outer.modifiedByNested = new SpillingMap(tableModifier.transaction());
          outer.keySets.add(outer.modifiedByNested);
        }
        var _ = outer.modifiedByNested.add(key.array());
      }
    }
  }
}
