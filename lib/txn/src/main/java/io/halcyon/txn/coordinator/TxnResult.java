package io.halcyon.txn.coordinator;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a {@link TxnCommand}, which the coordinator returns to the session.
public sealed interface TxnResult {
  /// Rows at the transaction's snapshot, overlaid with its own writes.
  ///
  /// @param readAt the snapshot
  /// @param truncated whether a scan stopped early at its byte limit
  /// @param rest for a multi-range read, the unread parts; these may be partial or whole ranges
  record Rows(long readAt, List<Row> rows, boolean truncated, List<Span> rest)
      implements TxnResult {
    public Rows {
      rows = List.copyOf(rows);
      rest = List.copyOf(rest);
    }

    /// Creates the result of a single-range read.
    public Rows(long readAt, List<Row> rows, boolean truncated) {
      this(readAt, rows, truncated, List.of());
    }

    /// Creates a complete result.
    public Rows(long readAt, List<Row> rows) {
      this(readAt, rows, false);
    }
  }

  /// Like `Rows`, but without the rows that were skipped because other transactions had locked
  /// them.
  ///
  /// @param reinserted under `READ_COMMITTED`, the keys that were deleted and then inserted after
  ///   the snapshot
  record Locked(long readAt, List<Row> rows, List<Key> skipped, List<Key> reinserted)
      implements TxnResult {
    public Locked {
      rows = List.copyOf(rows);
      skipped = List.copyOf(skipped);
      reinserted = List.copyOf(reinserted);
    }

    public Locked(long readAt, List<Row> rows, List<Key> skipped) {
      this(readAt, rows, skipped, List.of());
    }
  }

  record Done() implements TxnResult {}

  /// The request has committed, in this attempt or another.
  ///
  /// @param at the commit timestamp
  /// @param answer the response stored with the commit
  record Committed(long at, Value answer) implements TxnResult {}

  record RolledBack() implements TxnResult {}

  /// The command had no effect because a lock was not available. The transaction stays open.
  record Refused(Conflict conflict) implements TxnResult {}

  /// This attempt has had no effect and never will. The session must restart and repeat its
  /// commands.
  record MustRestart(Conflict conflict) implements TxnResult {}

  /// This attempt has had no effect and never will. The transaction has ended, unless only the
  /// command was `INVALID`.
  record Failed(Reason reason, String detail, @Nullable Conflict conflict) implements TxnResult {}

  /// The commit may or may not have taken effect. The caller can query the status of `txn`'s
  /// request at its anchor.
  record Ambiguous(TxnRef txn) implements TxnResult {}

  /// Why a transaction failed permanently.
  enum Reason {
    /// The transaction had too many conflicts, or cannot be restarted.
    CONFLICT,
    /// The transaction exceeded the configured write limit.
    TOO_LARGE,
    /// The transaction exceeded its maximum lifetime.
    TIMEOUT,
    /// The transaction exceeded the idle timeout, and its locks were released.
    IDLE,
    /// The request id is older than the deduplication horizon.
    TOO_OLD,
    /// The command is invalid in this state (an unknown savepoint, a write when read-only).
    INVALID
  }
}
