package io.halcyon.cluster.sql.session;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.DirectSession;
import io.halcyon.cluster.Gate;
import io.halcyon.cluster.ShardCall;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.Eventually;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/// A timeout hits a statement wherever it is: reading, waiting for a lock, committing over several
/// shards. What the client is told is what has happened.
@Timeout(300)
@Tag("slow")
class CancelsAtAnyMomentTest {
  private static final int CLIENTS = 4;
  private static final int EACH_OUTCOME = Integer.getInteger("halcyon.cancels", 100);
  private static final Set<String> NOT_DONE = Set.of("57014", "40001", "40P01");

  private static final int SHAPES = 4;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicInteger ids = new AtomicInteger();
  private final AtomicInteger cancelled = new AtomicInteger();
  private final Set<String> done = ConcurrentHashMap.newKeySet();

  @BeforeEach
  void createTables() {
    try (DirectSession session = CLUSTER.directSession()) {
      session.ok(
          "create table done (id int primary key); create table counter (id int primary key, n int)");
      session.ok("insert into counter select i, 0 from generate_series(0, 3) i");
    }
  }

  @AfterEach
  void successfulWritesPersistAndCancelledOnesDoNot() throws SQLException {
    threads.close();
    try (Connection checker = CLUSTER.connect()) {
      try {
        assertThat(rows(checker, "select id from done")).containsExactlyInAnyOrderElementsOf(done);
        assertThat(rows(checker, "select sum(n) from counter"))
            .containsExactly(Integer.toString(done.size()));
      } finally {
        run(checker, "drop table done, counter");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whileEachMessageIsInFlight(boolean responses) throws Exception {
    try (Connection connection = CLUSTER.connect()) {
      run(connection, "set statement_timeout = " + TIMEOUT.toMillis());
      for (int shape = 0; shape < SHAPES; shape++) {

        for (int row = 0; row < 2; row++) {
          int message = 0;
          while (timeOutAt(connection, shape, row, message, responses)) {
            message++;
          }
        }
      }
    }
    assertThat(cancelled).hasPositiveValue();
    assertThat(done).isNotEmpty();
  }

  /// Returns false if the change has ended with fewer messages.
  private boolean timeOutAt(
      Connection connection, int shape, int row, int message, boolean responses) throws Exception {
    CLUSTER.router().awaitCatalogLease("halcyon");
    AtomicInteger sent = new AtomicInteger();
    Predicate<ShardCall> filter = call -> call.isOfSession() && sent.getAndIncrement() == message;
    Future<Boolean> change;
    boolean held;
    try (Gate _ =
        responses
            ? CLUSTER.network().holdResponses(filter)
            : CLUSTER.network().holdRequests(filter)) {
      change = threads.submit(() -> change(connection, shape, row));
      Eventually.holds("the message or the end", () -> sent.get() > message || change.isDone());
      held = sent.get() > message;
      if (held) {
        CLUSTER.clock().advance(TIMEOUT.plusMillis(100));
      }
    }
    var _ = change.get();
    return held;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void whileWaitingForALock(int shape) throws Exception {
    Duration timeout = Duration.ofSeconds(10);
    try (Connection connection = CLUSTER.connect();
        Connection holder = CLUSTER.connect()) {
      run(holder, "begin", "select from counter where id = 0 for update");
      run(connection, "set statement_timeout = " + timeout.toMillis());
      Future<Boolean> change = threads.submit(() -> change(connection, shape, 0));
      CLUSTER.router().awaitBlocked(connection.unwrap(PGConnection.class).getBackendPID());
      Eventually.holds(
          "the timeout",
          () -> {
            CLUSTER.clock().advance(TIMEOUT);
            return change.isDone();
          });
      assertThat(change.get()).isFalse();
      // A cancel during a lock wait ends the transaction, so its savepoint is of no use (40001).
      assertThat(cancelled).hasValue(shape == SHAPES - 1 ? 0 : 1);
      run(holder, "commit");
      run(connection, "reset statement_timeout");
      assertThat(change(connection, shape, 0)).isTrue();
    }
  }

  /// Timeouts of about a statement's length also hit it while it computes.
  @Test
  @Tag("release")
  void atRandomMomentsAmongOtherClients() throws Exception {
    List<Callable<Boolean>> clients = new ArrayList<>();
    IntStream.range(0, CLIENTS).forEach(i -> clients.add(() -> work(i)));
    for (Future<Boolean> client : threads.invokeAll(clients)) {
      assertThat(client.get()).isTrue();
    }
  }

  private boolean work(int seed) throws SQLException {
    RandomGenerator random = Randomness.seeded(seed);
    try (Connection connection = CLUSTER.connect()) {
      // Grows when it was too short and shrinks when it was enough, on any machine.
      int millis = 1;
      while (done.size() < EACH_OUTCOME || cancelled.get() < EACH_OUTCOME) {
        run(connection, "set statement_timeout = " + millis);
        boolean succeeded = change(connection, random.nextInt(SHAPES), random.nextInt(4));
        millis = Math.max(1, succeeded ? millis / 2 : millis + 1 + millis / 2);
      }
    }
    return true;
  }

  private boolean change(Connection connection, int shape, int row) throws SQLException {
    String id = Integer.toString(ids.incrementAndGet());
    String insert = "insert into done values (" + id + ")";
    String update = "update counter set n = n + 1 where id = " + row;
    try {
      switch (shape) {
        case 0 -> run(connection, "with added as (" + insert + ") " + update);
        case 1 -> run(connection, insert + "; " + update);
        case 2 -> run(connection, "begin", insert, update, "commit");
        default -> {
          run(connection, "begin isolation level read committed", insert, "savepoint s");
          runOrAgain(connection, update);
          run(connection, "commit");
        }
      }
      done.add(id);
      return true;
    } catch (SQLException e) {
      assertThat(e.getSQLState()).as(e.getMessage()).isIn(NOT_DONE);
      cancelled.addAndGet(e.getSQLState().equals("57014") ? 1 : 0);
      run(connection, "rollback");
      return false;
    }
  }

  private static void runOrAgain(Connection connection, String sql) throws SQLException {
    try {
      run(connection, sql);
    } catch (SQLException e) {
      assertThat(e.getSQLState()).as(e.getMessage()).isIn(NOT_DONE);
      run(connection, "rollback to s", sql);
    }
  }
}
