package io.halcyon.router.peers;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterQuestion;
import io.halcyon.proto.internal.v1.RouterQuestion.ListSessions;
import io.halcyon.proto.internal.v1.RouterQuestion.SignalSession;
import io.halcyon.proto.internal.v1.SessionInfo;
import io.halcyon.proto.internal.v1.TxnLocks;
import io.halcyon.router.txn.admin.TransactionLists;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.context.ClusterLocks;
import io.halcyon.sql.context.ReplicationSlots;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.StatisticsSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Lists and signals the SQL sessions of all routers. Thread-safe; blocks.
public final class ClusterSessions implements Sessions {
  /// Limits concurrently forwarded cancel requests. They need no authentication, and each makes
  /// work for all nodes.
  private static final int FORWARDED_CANCELS_MAX = 16;

  private static final RouterQuestion LIST =
      RouterQuestion.newBuilder().setListSessions(ListSessions.getDefaultInstance()).build();

  private final PeerRouters routers;
  private final PeerRouters limitedRouters;
  private final ClusterStatistics statistics;
  private final ReplicationSlots slots;

  public ClusterSessions(
      PeerRequestHandler localHandler, PeerRouters peers, ReplicationSlots slots) {
    this.slots = slots;
    this.routers = peers.withLocal(localHandler);
    this.limitedRouters = limited(peers).withLocal(localHandler);
    this.statistics = localHandler.statistics();
  }

  @Override
  public StatisticsSource statistics() {
    return statistics;
  }

  @Override
  public ReplicationSlots replicationSlots() {
    return slots;
  }

  private static PeerRouters limited(PeerRouters peers) {
    Semaphore passing = new Semaphore(FORWARDED_CANCELS_MAX, true);
    return (question, enough) -> {
      passing.acquireUninterruptibly();
      try {
        return peers.broadcast(question, enough);
      } finally {
        passing.release();
      }
    };
  }

  @Override
  public Listing list() {
    return listing(routers.broadcast(LIST, _ -> false));
  }

  @Override
  public ClusterLocks locks() {
    PeerRouters.Responses responses =
        routers.broadcast(
            RouterQuestion.newBuilder()
                .setListSessions(ListSessions.newBuilder().setWithRowLocks(true))
                .build(),
            _ -> false);
    List<TxnLocks> rows = responses.all(RouterAnswer::getRowLocksList);
    return new ClusterLocks(
        listing(responses),
        ReportedLocks.rows(rows),
        rows.stream().mapToLong(TxnLocks::getOmitted).sum());
  }

  private static Listing listing(PeerRouters.Responses responses) {
    return new Listing(
        responses.all(RouterAnswer::getSessionsList).stream()
            .map(ClusterSessions::report)
            .sorted(Comparator.comparingLong(Report::openedMillis))
            .toList(),
        responses.unresponsive());
  }

  @Override
  public @Nullable Report find(int processId) {
    PeerRouters.Responses responses =
        routers.broadcast(
            RouterQuestion.newBuilder()
                .setListSessions(ListSessions.newBuilder().setProcessId(processId))
                .build(),
            answer -> answer.getSessionsCount() > 0);
    List<SessionInfo> found = responses.all(RouterAnswer::getSessionsList);
    if (found.isEmpty()) {
      requireAll(responses, processId);
      return null;
    }
    return report(found.getFirst());
  }

  @Override
  public boolean signal(int processId, Signal signal) {
    PeerRouters.Responses responses =
        send(
            routers,
            SignalSession.newBuilder()
                .setProcessId(processId)
                .setTerminate(signal == Signal.TERMINATE));
    boolean signalled = responses.responses().stream().anyMatch(RouterAnswer::getSignalled);
    if (!signalled) {
      requireAll(responses, processId);
    }
    return signalled;
  }

  /// Cancels a session's statement for a client that knows its secret. Returns only when that is
  /// done, because a late cancel would hit the next statement. As in PostgreSQL, the client does
  /// not learn the result.
  public void cancelRequested(int processId, int secret) {
    var _ =
        send(limitedRouters, SignalSession.newBuilder().setProcessId(processId).setSecret(secret));
  }

  private static PeerRouters.Responses send(PeerRouters routers, SignalSession.Builder signal) {
    return routers.broadcast(
        RouterQuestion.newBuilder().setSignalSession(signal).build(), RouterAnswer::getSignalled);
  }

  @Override
  public Map<Integer, SortedSet<Integer>> blockers() {
    List<SessionInfo> sessions =
        routers.broadcast(LIST, _ -> false).all(RouterAnswer::getSessionsList);
    Map<Integer, SortedSet<Integer>> blockers = rowAndTableBlockers(sessions);
    for (SessionInfo waiter : Lists.filter(sessions, SessionInfo::hasAdvisoryWait)) {
      blockers.put(waiter.getProcessId(), new TreeSet<>(waiter.getAdvisoryWait().getHoldersList()));
    }
    return blockers;
  }

  @Override
  public Map<Integer, SortedSet<Integer>> rowAndTableBlockers() {
    return rowAndTableBlockers(
        routers.broadcast(LIST, _ -> false).all(RouterAnswer::getSessionsList));
  }

  private Map<Integer, SortedSet<Integer>> rowAndTableBlockers(List<SessionInfo> sessions) {
    Map<Integer, SortedSet<Integer>> blockers =
        new HashMap<>(
            TransactionLists.blockingSessions(
                routers
                    .broadcast(ClusterTransactions.LIST, _ -> false)
                    .all(RouterAnswer::getTransactionsList)));
    blockers.putAll(ReportedLocks.tableBlockers(sessions));
    return blockers;
  }

  private static void requireAll(PeerRouters.Responses responses, int processId) {
    if (!responses.unresponsive().isEmpty()) {
      throw new SqlError(
              SqlState.CANNOT_CONNECT_NOW,
              "session %d was not found, but there is no answer from %s"
                  .formatted(processId, String.join(", ", responses.unresponsive())))
          .withHint("Retry. The sessions of an unresponsive router end when its process exits.");
    }
  }

  private static Report report(SessionInfo info) {
    return new Report(
        info.getProcessId(),
        new Peer(
            info.getUser(),
            info.getDatabase(),
            info.getDatabaseId() == 0 ? DatabaseDescriptor.FIRST_ID : info.getDatabaseId(),
            info.getApplication(),
            info.getClientHost(),
            info.getRouter()),
        info.getOpenedMillis(),
        new Activity(
            info.getState(),
            info.getWaitsFor(),
            info.getStatement(),
            info.getTagsMap(),
            info.getTransactionMillis(),
            info.getStatementMillis(),
            info.getChangedMillis()),
        ReportedLocks.of(info));
  }
}
