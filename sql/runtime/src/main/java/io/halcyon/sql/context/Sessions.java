package io.halcyon.sql.context;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.monitor.StatisticsSource;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// Access to the sessions of the whole cluster, without privilege checks. Thread-safe; calls block
/// for a few seconds at most.
public interface Sessions {
  /// The instance for use outside a cluster.
  Sessions NONE = new Sessions() {};

  /// A signal to a session.
  enum Signal {
    /// Cancels the running statement, if there is one.
    CANCEL,
    /// Terminates the session.
    TERMINATE
  }

  /// @param silent the servers that did not respond, whose sessions may be missing
  record Listing(List<Report> sessions, List<String> silent) {}

  /// @param openedMillis since 1970
  record Report(int processId, Peer peer, long openedMillis, Activity activity, Locks locks) {}

  /// A session's table locks, and the advisory lock that it waits for.
  ///
  /// @param waitMillis when its wait for either began, since 1970; 0 if unknown
  record Locks(
      List<TableLock> tables, ClusterLocks.@Nullable AdvisoryWait advisory, long waitMillis) {}

  /// A metadata lock that a session holds or waits for.
  record TableLock(int table, ClusterLocks.Mode mode, boolean granted) {}

  /// The user, database and endpoints of a connection.
  record Peer(
      String user,
      String database,
      int databaseId,
      String application,
      String host,
      String router) {}

  /// A session's current activity. Times are since 1970; 0 for none.
  ///
  /// @param state as in `pg_stat_activity`
  /// @param waitsFor `client`, `lock`, `intent`, `table`, `advisory`, `read`, `write`, or empty
  /// @param statement the running or last statement, without its constants
  /// @param tags its sqlcommenter tags
  record Activity(
      String state,
      String waitsFor,
      String statement,
      Map<String, String> tags,
      long transactionMillis,
      long statementMillis,
      long changedMillis) {}

  default Listing list() {
    return new Listing(List.of(), List.of());
  }

  default ClusterLocks locks() {
    return new ClusterLocks(list(), List.of(), 0);
  }

  /// Like {@link #blockers}, without the waits for advisory locks.
  default Map<Integer, SortedSet<Integer>> rowAndTableBlockers() {
    return blockers();
  }

  /// Returns null if there is no such session.
  ///
  /// @throws SqlError 57P03 if that cannot be determined
  default @Nullable Report find(int processId) {
    return null;
  }

  /// Signals a session, which reacts asynchronously. Returns whether the session exists.
  ///
  /// @throws SqlError 57P03 if that cannot be determined
  default boolean signal(int processId, Signal signal) {
    return false;
  }

  /// Returns the blocking sessions of each session that waits for locks; 0 stands for a blocker
  /// that is not a session.
  default Map<Integer, SortedSet<Integer>> blockers() {
    return Map.of();
  }

  /// Returns the replication slots, which sessions hold.
  default ReplicationSlots replicationSlots() {
    return ReplicationSlots.NONE;
  }

  /// Returns the statistics that the sessions have collected.
  default StatisticsSource statistics() {
    return new LocalStatistics(SystemClock.INSTANCE);
  }
}
