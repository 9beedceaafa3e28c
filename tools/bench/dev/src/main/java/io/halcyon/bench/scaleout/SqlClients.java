package io.halcyon.bench.scaleout;

import io.halcyon.bench.cluster.Waits;
import io.halcyon.core.runtime.Randomness;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;

/// The sessions of one workload on the tables of one placement. A failed transaction ends the run.
/// Not thread-safe.
final class SqlClients implements AutoCloseable {
  private static final int CLIENTS_MIN = 16;

  /// Some completed transactions, and the time until the last was complete.
  record Completed(long transactions, double seconds) {
    static final Completed NONE = new Completed(0, 0);

    Completed plus(Completed other) {
      return new Completed(transactions + other.transactions, seconds + other.seconds);
    }

    double perSecond() {
      return (double) transactions / seconds;
    }
  }

  private record Client(SqlSession session, RandomGenerator random) {}

  private final SqlWorkload workload;
  private final List<Client> clients = new ArrayList<>();

  /// Connects equally often to each of the workload's databases, and prepares its statements.
  SqlClients(SqlSchemas schemas, SqlWorkload workload, TablePlacement placement)
      throws SQLException {
    this.workload = workload;
    try {
      while (clients.size() < CLIENTS_MIN) {
        for (String url : schemas.urls(workload, placement)) {
          Client client = new Client(new SqlSession(url), Randomness.seeded(clients.size()));
          clients.add(client);
          workload.run(client.session(), client.random());
        }
      }
    } catch (SQLException e) {
      close();
      throw e;
    }
  }

  /// Runs some workloads with each of their placements, for `length` together.
  static void warmUp(SqlSchemas schemas, List<SqlWorkload> workloads, Duration length)
      throws InterruptedException, ExecutionException, SQLException {
    for (SqlWorkload workload : workloads) {
      for (TablePlacement placement : workload.placements()) {
        try (var clients = new SqlClients(schemas, workload, placement)) {
          var _ =
              clients.closedLoop(
                  length.dividedBy(workloads.size()).dividedBy(workload.placements().size()));
        }
      }
    }
  }

  /// Runs transactions without a pause.
  Completed closedLoop(Duration length) throws InterruptedException, ExecutionException {
    return run(0, length);
  }

  /// Begins transactions at even intervals. A client that is late catches up until the time is
  /// over.
  Completed paced(double perSecond, Duration length)
      throws InterruptedException, ExecutionException {
    return run(1e9 / perSecond, length);
  }

  private Completed run(double intervalNanos, Duration length)
      throws InterruptedException, ExecutionException {
    long start = System.nanoTime();
    List<Future<Long>> counts = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < clients.size(); i++) {
        int index = i;
        counts.add(threads.submit(() -> runClient(index, start, intervalNanos, length.toNanos())));
      }
    }
    long transactions = 0;
    for (Future<Long> count : counts) {
      transactions += count.get();
    }
    return new Completed(transactions, Math.max(length.toNanos() / 1e9, Waits.secondsSince(start)));
  }

  private long runClient(int index, long start, double intervalNanos, long lengthNanos)
      throws SQLException, InterruptedException {
    Client client = clients.get(index);
    for (long done = 0; ; done++) {
      long due = (long) (intervalNanos * (double) (index + done * clients.size()));
      long now = System.nanoTime() - start;
      if (Math.max(due, now) >= lengthNanos) {
        return done;
      }
      Waits.elapse(Duration.ofNanos(due - now));
      workload.run(client.session(), client.random());
    }
  }

  @Override
  public void close() throws SQLException {
    for (Client client : clients) {
      client.session().close();
    }
  }
}
