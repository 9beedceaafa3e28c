package io.halcyon.router.peers;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterQuestion;
import io.halcyon.proto.internal.v1.StatisticsAnswer;
import io.halcyon.proto.internal.v1.StatisticsQuestion;
import io.halcyon.proto.internal.v1.StatisticsQuestion.Kind;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.monitor.StatementKey;
import io.halcyon.sql.monitor.StatisticsReport;
import io.halcyon.sql.monitor.StatisticsSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Sums the counters of all routers, and finds since when the sums are complete
/// (docs/internals/read-write-path.md#cumulative-statistics). Thread-safe; blocks.
public final class ClusterStatistics implements StatisticsSource, AutoCloseable {
  private static final long PING_MILLIS_MIN = 250;
  private static final long PING_MILLIS_MAX = 60_000;

  /// Each report may hold megabytes from every router.
  private static final int REPORTS_MAX = 4;

  private static final Duration REPORT_WAIT = Duration.ofSeconds(30);

  private final LocalStatistics local;
  private final PeerRouters peers;
  private final long id;
  private final BooleanSupplier connected;
  private final KnownRouters known = new KnownRouters();
  private final Semaphore reports = new Semaphore(REPORTS_MAX, true);
  private final CountDownLatch closed = new CountDownLatch(1);

  private record Round(List<StatisticsAnswer> answers, List<String> silent, long lostMillis) {}

  /// @param id this router's id
  /// @param connected whether this router has reached a node, through which it finds the others
  public ClusterStatistics(
      LocalStatistics local, PeerRouters peers, long id, BooleanSupplier connected) {
    this.local = local;
    this.peers = peers;
    this.id = id;
    this.connected = connected;
  }

  /// Pings the other routers in the background: often at first, then once a minute.
  public void start() {
    Thread.ofVirtual().name("halcyon-statistics").start(this::pingUntilClosed);
  }

  private void pingUntilClosed() {
    long pause = PING_MILLIS_MIN;
    try {
      while (!closed.await(pause, TimeUnit.MILLISECONDS)) {
        ping();
        pause = connected.getAsBoolean() ? Math.min(PING_MILLIS_MAX, 2 * pause) : PING_MILLIS_MIN;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Returns the number of routers, including this one, as of about the last minute. Never blocks.
  public int routerCount() {
    return 1 + known.presentCount();
  }

  void ping() {
    var _ = broadcast(question(Kind.PING));
  }

  @Override
  public StatisticsReport report(Scope scope, int database) {
    Kind kind =
        switch (scope) {
          case STATEMENTS -> Kind.STATEMENTS;
          case DATABASES -> Kind.DATABASES;
          case OBJECTS -> Kind.OBJECTS;
          case USAGE -> Kind.PING;
        };
    boolean withUsage = scope == Scope.USAGE;
    acquireReport();
    try {
      Round round = broadcast(question(kind).setDatabase(database).setWithUsage(withUsage));
      StatisticsReport report = local.report(scope, database);
      round.answers.forEach(answer -> StatisticsCodec.addTo(report, answer));
      round.silent.forEach(report::lacks);
      report.incompleteBefore(round.lostMillis);
      return report;
    } finally {
      reports.release();
    }
  }

  private void acquireReport() {
    try {
      if (!reports.tryAcquire(REPORT_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new SqlError(
                SqlState.CONFIGURATION_LIMIT_EXCEEDED,
                "too many sessions are reading statistics views")
            .withHint("Retry later.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw SqlError.cancelled();
    }
  }

  @Override
  public List<String> resetStatements(StatementKey pattern) {
    return reset(
        question(Kind.RESET_STATEMENTS)
            .setUser(pattern.user())
            .setDatabase(pattern.database())
            .setFingerprint(pattern.fingerprint()));
  }

  @Override
  public List<String> resetObject(int database, int object) {
    return reset(question(Kind.RESET_OBJECT).setDatabase(database).setObject(object));
  }

  /// This router goes last, so that its reset is later than any departure that the round notices.
  private List<String> reset(StatisticsQuestion.Builder question) {
    List<String> silent = broadcast(question).silent;
    var _ = apply(question.build());
    return silent;
  }

  @Override
  public long startedMillis() {
    return local.startedMillis();
  }

  private StatisticsQuestion.Builder question(Kind kind) {
    return StatisticsQuestion.newBuilder().setKind(kind).setAsker(id);
  }

  private Round broadcast(StatisticsQuestion.Builder question) {
    long now = local.clock().millis();
    if (!connected.getAsBoolean()) {
      known.unknownUntil(now);
      return new Round(List.of(), List.of("other routers (this one has reached no node)"), now);
    }
    PeerRouters.Responses all =
        peers.broadcast(RouterQuestion.newBuilder().setStatistics(question).build(), _ -> false);
    List<StatisticsAnswer> answers = Lists.map(all.responses(), RouterAnswer::getStatistics);
    return new Round(
        answers,
        all.unresponsive(),
        known.recordResponders(
            Lists.map(answers, StatisticsAnswer::getRouter), local.clock().millis()));
  }

  /// Serves a request from a peer router.
  ///
  /// @throws HalcyonException if the request is from a newer release
  StatisticsAnswer serve(StatisticsQuestion question) {
    known.markPresent(question.getAsker());
    return apply(question);
  }

  private StatisticsAnswer apply(StatisticsQuestion question) {
    StatisticsAnswer.Builder answer = StatisticsAnswer.newBuilder().setRouter(id);
    int database = question.getDatabase();
    switch (question.getKind()) {
      case PING -> {
        if (question.getWithUsage()) {
          StatisticsCodec.write(local.report(Scope.USAGE, 0), answer.setWithUsage(true));
        }
      }
      case STATEMENTS -> StatisticsCodec.write(local.report(Scope.STATEMENTS, database), answer);
      case DATABASES -> StatisticsCodec.write(local.report(Scope.DATABASES, database), answer);
      case OBJECTS -> StatisticsCodec.write(local.report(Scope.OBJECTS, database), answer);
      case RESET_STATEMENTS ->
          local.resetStatements(
              new StatementKey(question.getUser(), database, question.getFingerprint()));
      case RESET_OBJECT -> local.resetObject(database, question.getObject());
      case UNRECOGNIZED ->
          throw new HalcyonException(new Failure.Unsupported("a question of a later release"));
    }
    return answer.build();
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
