package io.halcyon.bench.tpcc;

import io.halcyon.bench.tpcc.Session.Isolation;
import io.halcyon.core.failure.SqlState;
import java.io.IOException;
import java.io.PrintWriter;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `tpcc`: loads the database, runs the terminals, and checks the result.
@Command(
    name = "tpcc",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description =
        "Run a workload derived from TPC-C on Halcyon or PostgreSQL, and check consistency.",
    footer = {
      "",
      "The tables are in the schema tpcc, which must not exist before the load. The results are not comparable with published TPC-C results. Exits with 1 if a statement or a check fails."
    })
public final class TpccCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--url", description = "JDBC URL of a Halcyon router or of PostgreSQL.")
  private String url = "jdbc:postgresql://127.0.0.1:7432/halcyon?user=halcyon";

  @Option(names = "--warehouses", description = "Warehouses to load, about 500,000 rows each.")
  private int warehouses = 1;

  @Option(
      names = "--shrink",
      description = "Load this many times fewer items, customers and orders.")
  private int shrink = 1;

  @Option(names = "--no-load", description = "Use an earlier run's tables.")
  private boolean noLoad;

  @Option(names = "--terminals", description = "Concurrent sessions; 0: ten per warehouse.")
  private int terminals;

  @Option(names = "--wait", description = "Wait for the specified keying and think times.")
  private boolean waits;

  @Option(names = "--isolation", description = "Isolation level: ${COMPLETION-CANDIDATES}.")
  private Isolation isolation = Isolation.SERIALIZABLE;

  @Option(names = "--warm-up", description = "Seconds before the measurement.")
  private int warmUpSeconds = 30;

  @Option(names = "--duration", description = "Length of the measurement; 0: only load and check.")
  private int seconds = 60;

  @Option(names = "--seed", description = "Random seed of the data and the transactions.")
  private long seed = 1;

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(warehouses >= 1, "--warehouses must be at least 1");
    require(
        shrink >= 1 && shrink <= Scale.SHRINK_MAX,
        "--shrink must be from 1 to " + Scale.SHRINK_MAX);
    require(
        terminals >= 0 && warmUpSeconds >= 0 && seconds >= 0,
        "--terminals, --warm-up and --duration must not be negative");
    List<String> problems;
    try (Session session = new Session(url, Isolation.REPEATABLE_READ)) {
      problems = run(session, spec.commandLine().getOut());
    } catch (SQLException e) {
      problems =
          List.of(
              SqlState.DUPLICATE_SCHEMA.equals(e.getSQLState())
                  ? "the schema tpcc exists: pass --no-load, or run DROP SCHEMA tpcc CASCADE"
                  : String.valueOf(e.getMessage()));
    }
    problems.forEach(spec.commandLine().getErr()::println);
    return problems.isEmpty() ? 0 : 1;
  }

  private List<String> run(Session session, PrintWriter out)
      throws SQLException, IOException, InterruptedException {
    if (!noLoad) {
      long start = System.nanoTime();
      new Loader(session, Scale.of(warehouses, shrink), seed).load();
      out.printf(Locale.ROOT, "Loaded in %.1f s%n", (System.nanoTime() - start) / 1e9);
    }
    Scale scale = Scale.of(session);
    if (scale.warehouses() == 0 || scale.lastNames() == 0) {
      return List.of("the tables in the schema tpcc are not loaded");
    }
    List<String> problems = new ArrayList<>();
    if (seconds > 0) {
      long orders = count(session, "orders");
      long payments = count(session, "history");
      session.commit();
      Results results = runTerminals(scale, out);
      results.print(out);
      checkCount(session, "orders", orders + results.commits(TransactionType.NEW_ORDER))
          .ifPresent(problems::add);
      checkCount(session, "history", payments + results.commits(TransactionType.PAYMENT))
          .ifPresent(problems::add);
    }
    for (Consistency.Violation each : Consistency.check(session, scale)) {
      problems.add(
          "consistency condition %d is violated at %s: %s"
              .formatted(each.condition(), each.key(), each.rule()));
    }
    if (problems.isEmpty()) {
      out.println("All 12 consistency conditions hold.");
    }
    out.flush();
    return problems;
  }

  /// The first terminal that fails ends the run.
  private Results runTerminals(Scale scale, PrintWriter out)
      throws SQLException, InterruptedException {
    int count = terminals == 0 ? scale.warehouses() * Scale.DISTRICTS : terminals;
    out.printf(
        "%d warehouses, %d items, %d terminals, %s, %s wait times%n%n",
        scale.warehouses(), scale.items(), count, isolation, waits ? "with" : "without");
    out.flush();
    Results results =
        new Results(
            System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUpSeconds),
            Duration.ofSeconds(seconds));
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      var finished = new ExecutorCompletionService<Integer>(threads);
      for (int i = 0; i < count; i++) {
        int number = i;
        var _ =
            finished.submit(() -> {
              try (Session session = new Session(url, isolation)) {
                new Terminal(session, scale, number, seed, results).run(waits);
              }
              return number;
            });
      }
      for (int i = 0; i < count; i++) {
        finished.take().get();
      }
      return results;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof SQLException failure) {
        throw failure;
      }
      throw new IllegalStateException("a terminal failed", e);
    } finally {
      threads.shutdownNow();
    }
  }

  /// The consistency conditions would not notice a whole transaction that is lost or applied twice.
  private static Optional<String> checkCount(Session session, String table, long expected)
      throws SQLException {
    long actual = count(session, table);
    return actual == expected
        ? Optional.empty()
        : Optional.of(
            "%s has %d rows, but the acknowledged commits make %d"
                .formatted(table, actual, expected));
  }

  private static long count(Session session, String table) throws SQLException {
    return session.one("SELECT count(*) FROM " + table).integer(0);
  }

  private void require(boolean valid, String message) {
    if (!valid) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }
}
