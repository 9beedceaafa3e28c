package io.halcyon.sql.context;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.monitor.StatisticsSource;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// The sessions of the whole cluster, whoever may know of them. Thread-safe; calls block for a few
/// seconds at most.
public interface Sessions {
  /// Where there is no cluster.
  Sessions NONE = new Sessions() {};

  /// What a session can be told.
  enum Signal {
    /// Its statement is to fail, if one is under way.
    CANCEL,
    /// It is to end.
    TERMINATE
  }

  /// @param silent servers that have not answered, so that sessions may be missing
  record Listing(List<Report> sessions, List<String> silent) {}

  /// @param openedMillis since 1970
  record Report(int processId, Peer peer, long openedMillis, Activity activity, Locks locks) {}

  /// A session's table locks, and the advisory lock that it waits for.
  ///
  /// @param waitMillis when its wait for either began, since 1970; 0 if that is not known
  record Locks(
      List<TableLock> tables, ClusterLocks.@Nullable AdvisoryWait advisory, long waitMillis) {}

  /// A metadata lock that a session holds or waits for.
  record TableLock(int table, ClusterLocks.Mode mode, boolean granted) {}

  /// Who is connected to what.
  record Peer(
      String user,
      String database,
      int databaseId,
      String application,
      String host,
      String router) {}

  /// What a session is at. Times are since 1970; 0 for none.
  ///
  /// @param state in PostgreSQL's words
  /// @param waitsFor `client`, `lock`, `intent`, `table`, `advisory`, `read`, `write`, or empty
  /// @param statement the one under way, or the last; without its constants
  record Activity(
      String state,
      String waitsFor,
      String statement,
      long transactionMillis,
      long statementMillis,
      long changedMillis) {}

  default Listing list() {
    return new Listing(List.of(), List.of());
  }

  default ClusterLocks locks() {
    return new ClusterLocks(list(), List.of(), 0);
  }

  /// As {@link #blockers}, without the waits for advisory locks.
  default Map<Integer, SortedSet<Integer>> rowAndTableBlockers() {
    return blockers();
  }

  /// Returns null if there is no such session.
  ///
  /// @throws SqlError 57P03 if that cannot be told
  default @Nullable Report find(int processId) {
    return null;
  }

  /// Returns whether there is such a session. It acts on the signal soon.
  ///
  /// @throws SqlError 57P03 if that cannot be told
  default boolean signal(int processId, Signal signal) {
    return false;
  }

  /// Returns for each session that waits for locks the sessions in its way; 0 stands for what is no
  /// session.
  default Map<Integer, SortedSet<Integer>> blockers() {
    return Map.of();
  }

  /// Returns what they have counted.
  default StatisticsSource statistics() {
    return new LocalStatistics(SystemClock.INSTANCE);
  }
}
