package io.halcyon.sql.context;

import io.halcyon.sql.value.Bytes;
import java.util.List;

/// The locks that routers have reported.
///
/// @param sessions with their table locks, and the advisory locks that they wait for
/// @param omitted how many held row locks are left out
public record ClusterLocks(Sessions.Listing sessions, List<RowLock> rows, long omitted) {
  /// The PostgreSQL lock modes that Halcyon reports.
  public enum Mode {
    ACCESS_SHARE("AccessShareLock"),
    ROW_SHARE("RowShareLock"),
    ROW_EXCLUSIVE("RowExclusiveLock"),
    SHARE("ShareLock"),
    SHARE_ROW_EXCLUSIVE("ShareRowExclusiveLock"),
    EXCLUSIVE("ExclusiveLock"),
    ACCESS_EXCLUSIVE("AccessExclusiveLock");

    private final String label;

    Mode(String label) {
      this.label = label;
    }

    /// Returns its name in `pg_locks`.
    public String label() {
      return label;
    }
  }

  /// A row lock that is held or awaited.
  ///
  /// @param key as stored
  /// @param transaction the id in the form that `txn abort` accepts
  /// @param processId 0 if the transaction has no session, or its router has not responded
  /// @param waitMillis when the wait began, since 1970; 0 if the lock is held
  public record RowLock(Bytes key, Mode mode, String transaction, int processId, long waitMillis) {
    public boolean granted() {
      return waitMillis == 0;
    }
  }

  /// A wait for an advisory lock in the session's database.
  ///
  /// @param holders the process ids of the blocking sessions
  public record AdvisoryWait(int space, long number, boolean shared, List<Integer> holders) {}
}
