package io.halcyon.sql.subscription;

import io.halcyon.sql.value.Lsn;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a subscription receives from its slot. Times are in microseconds since 2000-01-01 UTC.
public sealed interface StreamMessage {
  /// Returns roughly how much memory the message occupies.
  default int bytes() {
    return 64;
  }

  /// @param finishLsn identifies the transaction, for `SKIP` and in errors
  record Begin(Lsn finishLsn) implements StreamMessage {}

  /// @param endLsn where to resume after the transaction
  record Commit(Lsn endLsn, long micros) implements StreamMessage {}

  /// The source has sent all commits below an LSN, and has nothing more to send for now. Means
  /// nothing inside a transaction.
  ///
  /// @param micros as {@link Source.Changes#positionMicros}
  record Idle(Lsn lsn, long micros) implements StreamMessage {}

  /// A change within a transaction.
  sealed interface Change extends StreamMessage {
    /// Returns the transaction's {@link Begin#finishLsn}.
    Lsn finishLsn();
  }

  /// An insert, update or delete.
  ///
  /// @param oldRow has at least the replica identity; null for an insert
  /// @param newRow null for a delete
  record RowChange(
      Lsn finishLsn, SourceTable table, @Nullable Tuple oldRow, @Nullable Tuple newRow, int bytes)
      implements Change {}

  /// One `TRUNCATE` statement.
  record Truncate(Lsn finishLsn, List<SourceTable> tables, boolean restartIdentity)
      implements Change {}

  /// A table at the source.
  ///
  /// @param identity the positions in `columns` of the replica identity
  /// @param fullIdentity whether it is `FULL`, so that several rows may have the same
  record SourceTable(
      String schema,
      String name,
      List<String> columns,
      List<Integer> identity,
      boolean fullIdentity) {
    public String qualifiedName() {
      return schema + "." + name;
    }
  }

  /// A value for each column of a source table.
  ///
  /// @param texts null for NULL, and for a value that was not sent
  /// @param unchanged the positions of large values that an update has left as they were, and that
  ///   were therefore not sent
  record Tuple(List<@Nullable String> texts, Set<Integer> unchanged) {}
}
