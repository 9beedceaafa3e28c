package io.halcyon.router.peers;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.ConsoleReport;
import io.halcyon.proto.internal.v1.OldReaders;
import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterQuestion;
import io.halcyon.proto.internal.v1.RouterQuestion.GetConsoleReport;
import io.halcyon.proto.internal.v1.SessionInfo;
import io.halcyon.proto.v1.AbortTransactionResponse;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.activity.OpenSessions;
import io.halcyon.router.txn.admin.TransactionAdmin;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// Serves requests about this router's sessions and transactions, from itself and from peer
/// routers. Thread-safe; blocks.
public final class PeerRequestHandler implements Function<RouterQuestion, RouterAnswer> {
  private final Function<GetConsoleReport, ConsoleReport> console;
  private final OpenSessions sessions;
  private final TransactionAdmin transactionAdmin;
  private final ClusterStatistics statistics;
  private final SharedSettings settings;
  private final Supplier<OldReaders> oldReaders;
  private volatile Function<RouterQuestion.CheckDestination, String> destinations =
      _ -> "a router is starting";

  public PeerRequestHandler(
      OpenSessions sessions,
      TransactionAdmin transactionAdmin,
      ClusterStatistics statistics,
      SharedSettings settings,
      Function<GetConsoleReport, ConsoleReport> console,
      Supplier<OldReaders> oldReaders) {
    this.oldReaders = oldReaders;
    this.settings = settings;
    this.console = console;
    this.sessions = sessions;
    this.transactionAdmin = transactionAdmin;
    this.statistics = statistics;
  }

  /// Sets what answers checks of destinations. Called before requests are served.
  public void checkDestinationsWith(Function<RouterQuestion.CheckDestination, String> check) {
    destinations = check;
  }

  ClusterStatistics statistics() {
    return statistics;
  }

  /// @throws HalcyonException if the request is from a newer release, or an abort has failed
  @Override
  public RouterAnswer apply(RouterQuestion question) {
    RouterAnswer.Builder answer = RouterAnswer.newBuilder();
    switch (question.getKindCase()) {
      case STATISTICS -> answer.setStatistics(statistics.serve(question.getStatistics()));
      case LIST_SESSIONS -> {
        answer.addAllSessions(list(question.getListSessions()));
        if (question.getListSessions().getWithRowLocks()) {
          answer.addAllRowLocks(transactionAdmin.rowLocks().join());
        }
      }
      case GET_APPLIED_SETTINGS -> answer.mergeFrom(settings.applied());
      case CONSOLE_REPORT -> answer.setConsoleReport(console.apply(question.getConsoleReport()));
      case LIST_OLD_READERS -> answer.setOldReaders(oldReaders.get());
      case CHECK_DESTINATION ->
          answer.setDestinationProblem(destinations.apply(question.getCheckDestination()));
      case SIGNAL_SESSION -> answer.setSignalled(signal(question.getSignalSession()));
      case LIST_TRANSACTIONS -> answer.addAllTransactions(transactionAdmin.listAll().join());
      case GET_TRANSACTION ->
          answer.addAllTransactions(
              transactionAdmin.describeLocal(question.getGetTransaction().getTransaction()).join());
      case ABORT_TRANSACTION -> {
        String name = question.getAbortTransaction().getTransaction();
        if (transactionAdmin.coordinates(name)) {
          AbortTransactionResponse aborted =
              BlockingReply.await(reply -> transactionAdmin.abort(name, 0, reply));
          answer.setEnd(aborted.getEnd());
        }
      }
      case KIND_NOT_SET ->
          throw new HalcyonException(new Failure.Unsupported("a question of a later release"));
    }
    return answer.build();
  }

  private List<SessionInfo> list(RouterQuestion.ListSessions list) {
    return (list.hasProcessId() ? sessions.find(list.getProcessId()).stream() : sessions.all())
        .map(OpenSession::info)
        .toList();
  }

  private boolean signal(RouterQuestion.SignalSession signal) {
    OpenSession session = sessions.find(signal.getProcessId()).orElse(null);
    if (session == null
        || (signal.hasSecret() && !session.control().hasSecret(signal.getSecret()))) {
      return false;
    }
    if (signal.getTerminate()) {
      session.terminate();
    } else {
      session.control().cancel();
    }
    return true;
  }
}
