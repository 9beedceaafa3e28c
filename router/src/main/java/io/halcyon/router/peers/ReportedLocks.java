package io.halcyon.router.peers;

import com.google.protobuf.ByteString;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.SessionInfo;
import io.halcyon.proto.internal.v1.TxnLocks;
import io.halcyon.sql.catalog.store.ActingRoles;
import io.halcyon.sql.context.ClusterLocks;
import io.halcyon.sql.context.ClusterLocks.Mode;
import io.halcyon.sql.context.ClusterLocks.RowLock;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.context.Sessions.TableLock;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Combines what routers have reported about locks. Stateless.
final class ReportedLocks {
  private ReportedLocks() {}

  static Sessions.Locks of(SessionInfo info) {
    SessionInfo.AdvisoryWait wait = info.getAdvisoryWait();
    return new Sessions.Locks(
        Lists.filter(tables(info), lock -> !ActingRoles.isAccessId(lock.table())),
        info.hasAdvisoryWait()
            ? new ClusterLocks.AdvisoryWait(
                wait.getSpace(), wait.getNumber(), wait.getShared(), wait.getHoldersList())
            : null,
        info.getWaitMillis());
  }

  private static List<TableLock> tables(SessionInfo info) {
    return Stream.of(
            uses(info.getUsesList(), info.getUsesWritingList(), true),
            uses(info.getAwaitsUseList(), info.getAwaitsUseWritingList(), false),
            changes(info.getChangesList(), info.getChangesWritingList(), true),
            changes(info.getAwaitsChangeList(), info.getAwaitsChangeWritingList(), false))
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  private static List<TableLock> uses(
      List<Integer> tables, List<Integer> writing, boolean granted) {
    return Lists.map(
        tables,
        id ->
            new TableLock(
                id, writing.contains(id) ? Mode.ROW_EXCLUSIVE : Mode.ACCESS_SHARE, granted));
  }

  private static List<TableLock> changes(
      List<Integer> tables, List<Integer> writing, boolean granted) {
    return Lists.map(
        tables,
        id ->
            new TableLock(
                id,
                writing.contains(id) ? Mode.SHARE_ROW_EXCLUSIVE : Mode.ACCESS_EXCLUSIVE,
                granted));
  }

  /// Returns the blockers of each session that waits for a table lock.
  static Map<Integer, SortedSet<Integer>> tableBlockers(List<SessionInfo> sessions) {
    record Entry(int session, TableLock lock) {}
    Map<Integer, List<Entry>> byTable =
        sessions.stream()
            .flatMap(
                info -> tables(info).stream().map(lock -> new Entry(info.getProcessId(), lock)))
            .collect(Collectors.groupingBy(entry -> entry.lock().table()));
    Map<Integer, SortedSet<Integer>> blockers = new HashMap<>();
    for (List<Entry> entries : byTable.values()) {
      for (Entry waiter : Lists.filter(entries, entry -> !entry.lock().granted())) {
        SortedSet<Integer> found = blockers.computeIfAbsent(waiter.session(), _ -> new TreeSet<>());
        entries.stream()
            .filter(
                other -> other.session() != waiter.session() && blocks(other.lock(), waiter.lock()))
            .forEach(other -> found.add(other.session()));
      }
    }
    return blockers;
  }

  /// Readers and writers also queue behind DDL that still waits.
  private static boolean blocks(TableLock other, TableLock wanted) {
    boolean ddl =
        wanted.mode() == Mode.ACCESS_EXCLUSIVE || wanted.mode() == Mode.SHARE_ROW_EXCLUSIVE;
    return (other.granted() || !ddl)
        && (excludes(other.mode(), wanted.mode()) || excludes(wanted.mode(), other.mode()));
  }

  private static boolean excludes(Mode one, Mode other) {
    return one == Mode.ACCESS_EXCLUSIVE
        || (one == Mode.SHARE_ROW_EXCLUSIVE && other != Mode.ACCESS_SHARE);
  }

  /// Returns the held row locks, then the awaited ones. Waiters also name holders that have not
  /// listed the lock: commits in progress, large transactions, and transactions of unresponsive
  /// routers.
  static List<RowLock> rows(List<TxnLocks> transactions) {
    record Held(String transaction, ByteString key) {}
    Map<String, Integer> sessions = new HashMap<>();
    Map<Held, TxnLocks.Mode> held = new LinkedHashMap<>();
    for (TxnLocks each : transactions) {
      sessions.put(each.getTransaction(), each.getSession());
      each.getHeldList()
          .forEach(lock ->
              held.putIfAbsent(new Held(each.getTransaction(), lock.getKey()), lock.getMode()));
      each.getHoldersList()
          .forEach(holder ->
              held.put(
                  new Held(holder.getTransaction(), each.getAwaited().getKey()), holder.getMode()));
    }
    List<RowLock> rows = new ArrayList<>();
    held.forEach((lock, mode) ->
        rows.add(
            new RowLock(
                new Bytes(lock.key().toByteArray()),
                mode(mode),
                lock.transaction(),
                sessions.getOrDefault(lock.transaction(), 0),
                0)));
    for (TxnLocks each : Lists.filter(transactions, TxnLocks::hasAwaited)) {
      TxnLocks.Lock lock = each.getAwaited();
      rows.add(
          new RowLock(
              new Bytes(lock.getKey().toByteArray()),
              mode(lock.getMode()),
              each.getTransaction(),
              each.getSession(),
              each.getWaitMillis()));
    }
    return List.copyOf(rows);
  }

  private static Mode mode(TxnLocks.Mode mode) {
    return switch (mode) {
      case KEY_SHARED -> Mode.ACCESS_SHARE;
      case SHARED -> Mode.ROW_SHARE;
      case NO_KEY_EXCLUSIVE -> Mode.EXCLUSIVE;
      case EXCLUSIVE, UNRECOGNIZED -> Mode.ACCESS_EXCLUSIVE;
    };
  }
}
