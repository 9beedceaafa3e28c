package io.halcyon.cluster.interleaving;

import io.halcyon.checker.transactions.TransactionRecorder;
import io.halcyon.cluster.DirectSession;
import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A client that pauses before each statement, and records its transactions. It retries none.
final class Session implements AutoCloseable {
  /// What the sessions of a run share.
  ///
  /// @param expectedErrors the SQLSTATEs with which a transaction may end
  record Shared(
      Scheduler scheduler, Trace trace, TransactionRecorder recorder, Set<String> expectedErrors) {}

  enum Level {
    READ_COMMITTED,
    REPEATABLE_READ,
    SERIALIZABLE
  }

  private final Shared shared;
  private final int number;
  private final Level level;
  private final RandomGenerator random;
  private final DirectSession sql;

  Session(Shared shared, int number, Level level, RandomGenerator random, DirectSession sql) {
    this.shared = shared;
    this.number = number;
    this.level = level;
    this.random = random;
    this.sql = sql;
    sql.ok("SET default_transaction_isolation = '" + level.name().replace('_', ' ') + "'");
  }

  Level level() {
    return level;
  }

  RandomGenerator random() {
    return random;
  }

  /// Returns a statement's rows, with each value as text.
  List<List<String>> query(String statement) {
    shared.scheduler().sleep(Faults.delayNanos(random));
    trace(statement);
    try {
      List<List<String>> rows = sql.query(statement).stream().map(Session::texts).toList();
      trace(rows.toString());
      return rows;
    } catch (SqlError e) {
      trace(e.sqlState() + " " + e.message());
      throw e;
    }
  }

  private static List<String> texts(List<@Nullable Object> row) {
    return row.stream().map(value -> Objects.toString(value, "")).toList();
  }

  void run(String statement) {
    var _ = query(statement);
  }

  private void trace(String event) {
    shared.trace().add("session " + number + ": " + event);
  }

  /// Runs statements between `BEGIN` and `COMMIT`.
  void inBlock(Consumer<TransactionRecorder.Open> statements) {
    autocommit(history -> {
      run("BEGIN");
      statements.accept(history);
      run("COMMIT");
    });
  }

  /// Runs one statement as a transaction.
  void autocommit(Consumer<TransactionRecorder.Open> statement) {
    TransactionRecorder.Open history = shared.recorder().begin(number, shared.trace().position());
    try {
      statement.accept(history);
      history.committed(shared.trace().position());
    } catch (SqlError e) {
      if (!shared.expectedErrors().contains(e.sqlState())) {
        throw e;
      }
      run("ROLLBACK");
      if (e.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN)) {
        history.ambiguous();
      } else {
        history.aborted(shared.trace().position());
      }
    }
  }

  @Override
  public void close() {
    sql.close();
  }
}
