package io.halcyon.integration.sql.session;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Timeouts of about the length of a statement hit it wherever it is: reading, waiting for a lock,
/// committing over several shards. What the client is told is what has happened.
@Timeout(300)
class CancelsAtAnyMomentIT {
  private static final int CLIENTS = 4;
  private static final int EACH_OUTCOME = Integer.getInteger("halcyon.cancels", 100);
  private static final Set<String> NOT_DONE = Set.of("57014", "40001", "40P01");

  private final AtomicInteger ids = new AtomicInteger();
  private final AtomicInteger cancelled = new AtomicInteger();
  private final Set<String> done = ConcurrentHashMap.newKeySet();

  @Test
  void successfulWritesPersistAndCancelledOnesDoNot() throws Exception {
    try (EmbeddedCluster cluster =
            Halcyon.cluster(1).shards(3).spreadTables().readyWithin(Duration.ofMinutes(2)).start();
        Connection checker = Jdbc.connect(cluster);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      run(
          checker,
          "create table done (id int primary key)",
          "create table counter (id int primary key, n int)",
          "insert into counter select i, 0 from generate_series(0, 3) i");
      List<Callable<Boolean>> clients = new ArrayList<>();
      IntStream.range(0, CLIENTS).forEach(i -> clients.add(() -> work(cluster, i)));
      for (Future<Boolean> client : threads.invokeAll(clients)) {
        assertThat(client.get()).isTrue();
      }

      assertThat(rows(checker, "select id from done")).containsExactlyInAnyOrderElementsOf(done);
      assertThat(rows(checker, "select sum(n) from counter"))
          .containsExactly(Integer.toString(done.size()));
    }
  }

  private boolean work(EmbeddedCluster cluster, int seed) throws SQLException {
    RandomGenerator random = Randomness.seeded(seed);
    try (Connection connection = Jdbc.connect(cluster)) {
      // Grows when it was too short and shrinks when it was enough, on any machine.
      int millis = 1;
      while (done.size() < EACH_OUTCOME || cancelled.get() < EACH_OUTCOME) {
        run(connection, "set statement_timeout = " + millis);
        boolean succeeded = change(connection, random);
        millis = Math.max(1, succeeded ? millis / 2 : millis + 1 + millis / 2);
      }
    }
    return true;
  }

  private boolean change(Connection connection, RandomGenerator random) throws SQLException {
    String id = Integer.toString(ids.incrementAndGet());
    String insert = "insert into done values (" + id + ")";
    String update = "update counter set n = n + 1 where id = " + random.nextInt(4);
    try {
      switch (random.nextInt(4)) {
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
