package io.halcyon.sql.table.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.table.scan.TransactionTables;
import io.halcyon.sql.table.write.TableWriter;
import io.halcyon.sql.value.Batch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The DML statements that are suspended until a function returns. Keeps their writes and the
/// function's from undoing each other. Owned by the session's thread.
final class SuspendedStatements {
  private final TableModifier tableModifier;
  private final TransactionTables storage;
  // The innermost first.
  private final Deque<DmlStatementState> suspended = new ArrayDeque<>();

  SuspendedStatements(TableModifier tableModifier, TransactionTables storage) {
    this.tableModifier = tableModifier;
    this.storage = storage;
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
    if (before != null
        && tableModifier.currentStatement().writtenByFunctions.contains(table.id())) {
      requireUnmodified(table, before);
    }
    if (!suspended.isEmpty() && !suspended.getFirst().writtenByFunctions.contains(table.id())) {
      List<Integer> ids =
          Lists.map(tableModifier.catalog().partitions().withAncestors(table), TableDescriptor::id);
      suspended.forEach(outer -> outer.writtenByFunctions.addAll(ids));
    }
  }

  private void requireUnmodified(TableDescriptor table, Batch before) {
    List<byte[]> keys = tableModifier.layout(table.id()).primaryKeys(before);
    List<RowAuthor> authors = tableModifier.authors(table, keys);
    for (int row = 0; row < keys.size(); row++) {
      if (authors.get(row) == RowAuthor.FUNCTION
          && !wasReadAfterwards(table, keys.get(row), TableWriter.stored(before, row))) {
        throw new SqlError(
                SqlState.TRIGGERED_DATA_CHANGE_VIOLATION,
                "tuple to be changed was already modified by an operation triggered by the current command")
            .withHint(
                "Consider using an AFTER trigger instead of a BEFORE trigger to propagate changes to other rows.");
      }
    }
  }

  /// A foreign key action reads the latest version of each child row.
  private boolean wasReadAfterwards(TableDescriptor table, byte[] key, byte[] read) {
    if (!tableModifier.currentStatement().cascading) {
      return false;
    }
    byte[] stored = storage.storageOf(table).peek(List.of(key)).getFirst();
    return stored != null && RowVersions.sameColumns(stored, read);
  }
}
