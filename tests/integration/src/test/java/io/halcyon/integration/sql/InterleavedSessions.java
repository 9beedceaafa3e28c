package io.halcyon.integration.sql;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/// Sessions of Halcyon or of PostgreSQL that take turns over the tables of {@link
/// ConflictingStatements}. As in PostgreSQL's `isolationtester`, a step is taken when each session
/// is idle or waits for another one.
final class InterleavedSessions implements AutoCloseable {
  static final int SESSIONS = 3;

  private final Connection observer;
  private final List<Session> sessions = new ArrayList<>();

  record Step(int session, String sql) {}

  /// @param answer sorted rows, a count, or `!` and an SQLSTATE
  record Answered(Step step, String answer) {
    boolean failed() {
      return answer.startsWith("!");
    }
  }

  /// @param rows of all tables in the end
  record Outcome(List<Answered> steps, String rows) {
    List<Answered> of(int session) {
      return steps.stream().filter(each -> each.step().session() == session).toList();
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

    /// After an error the block is given up, though a savepoint could save it.
    String answer(String sql) throws SQLException {
      if (failed) {
        return "! 25P02";
      }
      String answer = ask(connection, sql);
      failed = answer.startsWith("!");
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
  InterleavedSessions(String url) throws SQLException {
    observer = DriverManager.getConnection(url);
    run(observer, ConflictingStatements.SCHEMA);
    for (int i = 0; i < SESSIONS; i++) {
      sessions.add(new Session(url));
    }
  }

  /// Takes the steps of at most one transaction for each session, from the first rows on.
  Outcome play(String isolation, List<Step> steps) throws Exception {
    reset();
    for (Session session : sessions) {
      session.failed = false;
      run(session.connection, "SET default_transaction_isolation = '" + isolation + "'");
    }
    List<Future<String>> answers = new ArrayList<>();
    for (Step step : steps) {
      Session session = sessions.get(step.session());
      session.last = session.thread.submit(() -> session.answer(step.sql()));
      answers.add(session.last);
      for (Session each : sessions) {
        awaitRest(each);
      }
    }
    List<Answered> answered = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      answered.add(new Answered(steps.get(i), answers.get(i).get()));
    }
    return new Outcome(answered, ask(observer, ConflictingStatements.ALL_ROWS));
  }

  private void reset() throws SQLException {
    // In one message, and so one transaction that is run again should it lose.
    run(observer, "DO $$ BEGIN " + ConflictingStatements.RESET + "; END $$");
  }

  /// Returns what does not hold of the rows that the last steps have left.
  List<String> violations() throws SQLException {
    return rows(observer, ConflictingStatements.VIOLATIONS);
  }

  private void awaitRest(Session session) throws Exception {
    boolean waits = false;
    while (!waits && !session.becomesIdle()) {
      waits = !rows(observer, "SELECT unnest(pg_blocking_pids(" + session.pid + "))").isEmpty();
    }
  }

  private static String ask(Connection connection, String sql) throws SQLException {
    List<String> lines = RecordedScript.ask(connection, sql);
    String first = lines.getFirst();
    return switch (first.charAt(0)) {
      case '!' -> first.substring(0, "! 00000".length());
      case ':' -> lines.stream().skip(1).map(row -> row.substring(2)).sorted().toList().toString();
      default -> first;
    };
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
