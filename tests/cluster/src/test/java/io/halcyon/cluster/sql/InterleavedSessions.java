package io.halcyon.cluster.sql;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.postgresql.util.PSQLException;

/// Sessions of Halcyon or of PostgreSQL that take turns over a few tables. As in PostgreSQL's
/// `isolationtester`, a step is taken when each session is idle or waits for another one. The
/// sessions end their statements as different drivers do, and each has a temporary table `scratch`.
final class InterleavedSessions implements AutoCloseable {
  private final Tables tables;
  private final Runnable hastenWaits;
  private final Connection observer;
  private final List<Session> sessions = new ArrayList<>();
  private final SortedSet<Integer> waitingSteps = new TreeSet<>();

  /// @param reset statements of PL/pgSQL that restore the first rows
  /// @param allRows a query for the rows of all tables
  record Tables(String schema, String reset, String allRows) {}

  /// @param guarded whether `ROLLBACK TO` follows, so that the transaction survives an error
  record Step(int session, String sql, boolean guarded) {
    Step(int session, String sql) {
      this(session, sql, false);
    }
  }

  /// Returns the steps of several transactions in a random order that keeps each one's own.
  static List<Step> interleave(List<List<Step>> transactions, RandomGenerator random) {
    List<List<Step>> left = new ArrayList<>();
    transactions.forEach(steps -> left.add(new ArrayList<>(steps)));
    List<Step> steps = new ArrayList<>();
    while (!left.isEmpty()) {
      steps.add(left.get(random.nextInt(left.size())).removeFirst());
      left.removeIf(List::isEmpty);
    }
    return steps;
  }

  /// @param answer sorted rows, a count, or `!` and an SQLSTATE
  record Answered(Step step, String answer) {
    /// Returns whether the step's transaction was given up.
    boolean failed() {
      return answer.startsWith("!") && (!step.guarded() || answer.matches("! (40...|25P02)"));
    }
  }

  /// @param rows of all tables in the end
  record Outcome(List<Answered> steps, String rows) {
    List<Answered> of(int session) {
      return steps.stream().filter(each -> each.step().session() == session).toList();
    }

    /// Returns the autocommit statements that have lost to other transactions, as none may.
    List<Answered> lostInAutocommit() {
      return steps.stream()
          .filter(each -> each.answer().startsWith("! 40") && of(each.step().session()).size() == 1)
          .toList();
    }

    Outcome bySession() {
      return new Outcome(
          steps.stream().sorted(Comparator.comparingInt(each -> each.step().session())).toList(),
          rows);
    }

    @Override
    public String toString() {
      return steps.stream()
          .map(each ->
              "%d: %s -> %s\n".formatted(each.step().session(), each.step().sql(), each.answer()))
          .collect(Collectors.joining("", "\n", rows));
    }
  }

  private static final class Session {
    final ExecutorService thread = Executors.newSingleThreadExecutor();
    final Connection connection;
    final String pid;
    boolean failed;
    Future<String> last = CompletableFuture.completedFuture("");

    Session(String url) throws SQLException {
      connection = DriverManager.getConnection(url);
      pid = rows(connection, "SELECT pg_backend_pid()").getFirst();
    }

    String answer(Step step) throws SQLException {
      if (failed) {
        return "! 25P02";
      }
      String answer = ask(connection, step.sql());
      failed = new Answered(step, answer).failed();
      if (failed) {
        run(connection, "ROLLBACK");
      }
      return answer;
    }

    boolean becomesIdle() throws ExecutionException, InterruptedException {
      try {
        last.get(10, TimeUnit.MILLISECONDS);
        return true;
      } catch (TimeoutException _) {
        return false;
      }
    }
  }

  /// @param url of an empty database
  /// @param hastenWaits runs before each check whether a session waits
  InterleavedSessions(String url, Tables tables, int count, Runnable hastenWaits)
      throws SQLException {
    this.hastenWaits = hastenWaits;
    this.tables = tables;
    observer = DriverManager.getConnection(url);
    run(observer, tables.schema());
    SyncPrefixSockets.Prefix[] prefixes = SyncPrefixSockets.Prefix.values();
    for (int i = 0; i < count; i++) {
      sessions.add(new Session(prefixes[i % prefixes.length].applyTo(url)));
      run(sessions.getLast().connection, "CREATE TEMP TABLE scratch (n int)");
    }
  }

  /// Takes the steps of at most one transaction for each session, from the first rows on.
  Outcome play(String isolation, List<Step> steps) throws Exception {
    reset();
    waitingSteps.clear();
    for (Session session : sessions) {
      session.failed = false;
      run(session.connection, "DELETE FROM scratch");
      run(session.connection, "SET default_transaction_isolation = '" + isolation + "'");
    }
    List<Future<String>> answers = new ArrayList<>();
    for (Step step : steps) {
      Session session = sessions.get(step.session());
      session.last = session.thread.submit(() -> session.answer(step));
      answers.add(session.last);
      for (Session each : sessions) {
        awaitRest(each);
      }
      if (!session.last.isDone()) {
        waitingSteps.add(answers.size() - 1);
      }
    }
    List<Answered> answered = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      answered.add(new Answered(steps.get(i), answers.get(i).get()));
    }
    return new Outcome(answered, ask(observer, tables.allRows()));
  }

  private void reset() throws SQLException {
    // In one message, and so one transaction that is run again should it lose.
    run(observer, "DO $$ BEGIN " + tables.reset() + "; END $$");
  }

  /// Returns the positions of those of the last steps that have waited for another session.
  SortedSet<Integer> waitingSteps() {
    return waitingSteps;
  }

  /// Queries the rows that the last steps have left.
  List<String> query(String sql) throws SQLException {
    return rows(observer, sql);
  }

  private void awaitRest(Session session) throws Exception {
    boolean waits = false;
    while (!waits && !session.becomesIdle()) {
      hastenWaits.run();
      waits = !rows(observer, "SELECT unnest(pg_blocking_pids(" + session.pid + "))").isEmpty();
    }
  }

  private static String ask(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql)
          ? rows(statement.getResultSet(), " | ").stream().sorted().toList().toString()
          : "= " + statement.getUpdateCount();
    } catch (PSQLException e) {
      if (e.getServerErrorMessage() == null) {
        throw e;
      }
      return "! " + e.getSQLState();
    }
  }

  @Override
  public void close() throws SQLException {
    for (Session session : sessions) {
      session.connection.abort(Runnable::run);
      session.thread.close();
    }
    observer.close();
  }
}
