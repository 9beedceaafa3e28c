package io.halcyon.chaos.progress;

import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.progress.Attempt.Outcome;
import io.halcyon.chaos.progress.UncontendedSession.Shape;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.TransactionOptions.Isolation;
import io.halcyon.client.Watch;
import io.halcyon.client.WatchSpec;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.verify.database.Placement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a SQL session and a key-value session at each isolation level, beside a watch on other
/// keys. Each session takes the shapes of transaction and the routers in turn.
///
/// One thread drives it; {@link #attempts} is thread-safe.
final class UncontendedSessions implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(UncontendedSessions.class);

  /// The least time between the starts of a session's transactions.
  private static final Duration INTERVAL = Duration.ofMillis(250);

  private static final int SET_UP_TRIES = 5;
  private static final List<Shape> SHAPES = List.of(Shape.values());

  private final List<HalcyonClient> routers;
  private final List<UncontendedSession> sessions;
  private final Loops loops = new Loops("chaos-uncontended");
  private final List<Attempt> attempts = new ArrayList<>();

  /// @param timeout of each call
  UncontendedSessions(List<String> addresses, Placement placement, Duration timeout) {
    boolean allColocated = placement == Placement.COLOCATED;
    this.sessions =
        List.of(
            new TableSession("serializable", allColocated),
            new TableSession("repeatable read", placement != Placement.SPREAD),
            new TableSession("read committed", allColocated),
            new KeyValueSession(Isolation.SERIALIZABLE),
            new KeyValueSession(Isolation.SNAPSHOT),
            new KeyValueSession(Isolation.READ_COMMITTED));
    this.routers =
        addresses.stream()
            .map(address -> HalcyonClient.builder().addresses(address).timeout(timeout).build())
            .toList();
  }

  /// Creates the tables and keys.
  ///
  /// @throws IllegalStateException if that fails repeatedly
  void setUp() {
    sessions.forEach(session -> setUp(session.name(), () -> session.setUp(routers.getFirst())));
  }

  static void setUp(String session, Runnable statements) {
    for (int tries = 1; ; tries++) {
      try {
        statements.run();
        return;
      } catch (HalcyonException | SqlException e) {
        if (tries == SET_UP_TRIES) {
          throw new IllegalStateException(
              "cannot set up the session " + session + ": " + e.getMessage(), e);
        }
      }
    }
  }

  /// @param runNanos the run's clock
  void start(LongSupplier runNanos) {
    loops.start(INTERVAL, _ -> watch());
    for (int i = 0; i < sessions.size(); i++) {
      UncontendedSession session = sessions.get(i);
      // Different offsets keep the sessions from using the same router at the same time.
      int offset = i;
      loops.start(INTERVAL, round -> attempt(session, round + offset, runNanos));
    }
  }

  /// A watch makes the leaders close timestamps sooner, so that commits must refresh their reads.
  private void watch() {
    try (Watch watch = routers.getFirst().watch(WatchSpec.prefix("chaos/watched/"))) {
      while (!loops.isStopped() && !watch.isClosed()) {
        var _ = watch.poll(INTERVAL);
      }
    } catch (HalcyonException e) {
      log.atDebug().setCause(e).log("the watch ended and is opened again");
    }
  }

  private void attempt(UncontendedSession session, int round, LongSupplier runNanos) {
    Shape shape = SHAPES.get(round % SHAPES.size());
    int router = round / SHAPES.size() % routers.size();
    int first = round % (UncontendedSession.KEYS - UncontendedSession.SEVERAL);
    String what = shape.title() + " through " + ServerId.router(router + 1);
    Attempt attempt =
        attempt(
            session.name(),
            what,
            runNanos,
            () -> session.transact(routers.get(router), shape, first));
    synchronized (attempts) {
      attempts.add(attempt);
    }
  }

  /// Runs a transaction, and returns how it ended.
  static Attempt attempt(String session, String what, LongSupplier runNanos, Runnable transaction) {
    Outcome outcome = Outcome.COMMITTED;
    String error = "";
    long from = runNanos.getAsLong();
    try {
      transaction.run();
    } catch (SqlException e) {
      outcome = outcomeOf(e.sqlState());
      error = e.sqlState() + " " + e.text() + e.detail().map(detail -> ": " + detail).orElse("");
    } catch (HalcyonException e) {
      outcome = outcomeOf(e.failure());
      error = e.failure().getClass().getSimpleName() + " " + e.failure().message();
    }
    return new Attempt(session, what, from, runNanos.getAsLong(), outcome, error);
  }

  static Outcome outcomeOf(String sqlState) {
    return switch (sqlState) {
      case SqlState.INSUFFICIENT_RESOURCES -> Outcome.SHED;
      case SqlState.STATEMENT_COMPLETION_UNKNOWN,
          SqlState.QUERY_CANCELED,
          SqlState.CANNOT_CONNECT_NOW ->
          Outcome.UNAVAILABLE;
      default -> Outcome.ABORTED;
    };
  }

  static Outcome outcomeOf(Failure failure) {
    return switch (failure) {
      case Failure.Overloaded _ -> Outcome.SHED;
      case Failure.Ambiguous _,
          Failure.DeadlineExceeded _,
          Failure.Unavailable _,
          Failure.NotLeader _ ->
          Outcome.UNAVAILABLE;
      default -> Outcome.ABORTED;
    };
  }

  Set<String> names() {
    return sessions.stream().map(UncontendedSession::name).collect(Collectors.toSet());
  }

  /// Returns the transactions that have ended.
  List<Attempt> attempts() {
    synchronized (attempts) {
      return List.copyOf(attempts);
    }
  }

  /// Waits for the running transactions, and disconnects.
  @Override
  public void close() {
    try {
      loops.close();
    } finally {
      sessions.forEach(UncontendedSession::close);
      routers.forEach(HalcyonClient::close);
    }
  }
}
