package io.halcyon.router.siblings;

import static java.util.Collections.disjoint;

import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterQuestion;
import io.halcyon.proto.internal.v1.RouterQuestion.ListSessions;
import io.halcyon.proto.internal.v1.RouterQuestion.SignalSession;
import io.halcyon.proto.internal.v1.SessionInfo;
import io.halcyon.router.transact.TransactionLists;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.monitor.StatisticsSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The sessions of SQL at all routers. Thread-safe; blocks.
public final class ClusterSessions implements Sessions {
  /// Anybody may send cancel requests, and each that is passed on is work for all nodes.
  private static final int PASSED_ON_MAX = 16;

  private static final RouterQuestion LIST =
      RouterQuestion.newBuilder().setListSessions(ListSessions.getDefaultInstance()).build();

  private final Siblings routers;
  private final Siblings inTurn;
  private final ClusterStatistics statistics;

  public ClusterSessions(OwnAnswers own, Siblings others) {
    this.routers = others.after(own);
    this.inTurn = limited(others).after(own);
    this.statistics = own.statistics();
  }

  @Override
  public StatisticsSource statistics() {
    return statistics;
  }

  private static Siblings limited(Siblings others) {
    Semaphore passing = new Semaphore(PASSED_ON_MAX, true);
    return (question, enough) -> {
      passing.acquireUninterruptibly();
      try {
        return others.ask(question, enough);
      } finally {
        passing.release();
      }
    };
  }

  @Override
  public Listing list() {
    Siblings.Answers answers = routers.ask(LIST, _ -> false);
    return new Listing(
        answers.all(RouterAnswer::getSessionsList).stream()
            .map(ClusterSessions::report)
            .sorted(Comparator.comparingLong(Report::openedMillis))
            .toList(),
        answers.silent());
  }

  @Override
  public @Nullable Report find(int processId) {
    Siblings.Answers answers =
        routers.ask(
            RouterQuestion.newBuilder()
                .setListSessions(ListSessions.newBuilder().setProcessId(processId))
                .build(),
            answer -> answer.getSessionsCount() > 0);
    List<SessionInfo> found = answers.all(RouterAnswer::getSessionsList);
    if (found.isEmpty()) {
      requireAll(answers, processId);
      return null;
    }
    return report(found.getFirst());
  }

  @Override
  public boolean signal(int processId, Signal signal) {
    Siblings.Answers answers =
        send(
            routers,
            SignalSession.newBuilder()
                .setProcessId(processId)
                .setTerminate(signal == Signal.TERMINATE));
    boolean signalled = answers.answers().stream().anyMatch(RouterAnswer::getSignalled);
    if (!signalled) {
      requireAll(answers, processId);
    }
    return signalled;
  }

  /// Cancels a session's statement for a client that knows its secret, and returns when that is
  /// done: later it would hit the next one. As in PostgreSQL, nobody is told what has come of it.
  public void cancelRequested(int processId, int secret) {
    var _ = send(inTurn, SignalSession.newBuilder().setProcessId(processId).setSecret(secret));
  }

  private static Siblings.Answers send(Siblings routers, SignalSession.Builder signal) {
    return routers.ask(
        RouterQuestion.newBuilder().setSignalSession(signal).build(), RouterAnswer::getSignalled);
  }

  @Override
  public Map<Integer, SortedSet<Integer>> blockers() {
    Map<Integer, SortedSet<Integer>> blockers =
        new HashMap<>(
            TransactionLists.blockingSessions(
                routers
                    .ask(ClusterTransactions.LIST, _ -> false)
                    .all(RouterAnswer::getTransactionsList)));
    List<SessionInfo> all = routers.ask(LIST, _ -> false).all(RouterAnswer::getSessionsList);
    for (SessionInfo waiter : all) {
      if (waiter.getAwaitsUseCount() + waiter.getAwaitsChangeCount() > 0) {
        blockers.put(
            waiter.getProcessId(),
            all.stream()
                .filter(other -> waitsForTable(waiter, other))
                .map(SessionInfo::getProcessId)
                .collect(Collectors.toCollection(TreeSet::new)));
      }
    }
    return blockers;
  }

  private static boolean waitsForTable(SessionInfo waiter, SessionInfo other) {
    return waiter.getProcessId() != other.getProcessId()
        && !(disjoint(waiter.getAwaitsChangeList(), other.getUsesList())
            && disjoint(waiter.getAwaitsChangeList(), other.getChangesList())
            && disjoint(waiter.getAwaitsUseList(), other.getChangesList())
            && disjoint(waiter.getAwaitsUseList(), other.getAwaitsChangeList()));
  }

  private static void requireAll(Siblings.Answers answers, int processId) {
    if (!answers.silent().isEmpty()) {
      throw new SqlError(
              SqlState.CANNOT_CONNECT_NOW,
              "session %d was not found, but there is no answer from %s"
                  .formatted(processId, String.join(", ", answers.silent())))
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
            info.getTransactionMillis(),
            info.getStatementMillis(),
            info.getChangedMillis()),
        locks(info));
  }

  private static List<TableLock> locks(SessionInfo info) {
    List<TableLock> locks = new ArrayList<>();
    info.getUsesList().forEach(table -> locks.add(new TableLock(table, false, true)));
    info.getAwaitsUseList().forEach(table -> locks.add(new TableLock(table, false, false)));
    info.getChangesList().forEach(table -> locks.add(new TableLock(table, true, true)));
    info.getAwaitsChangeList().forEach(table -> locks.add(new TableLock(table, true, false)));
    return locks.stream().distinct().toList();
  }
}
