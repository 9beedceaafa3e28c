package io.halcyon.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Eventually;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;

/// A session of Halcyon or PostgreSQL whose answers are short texts.
public final class JdbcSession implements AutoCloseable {
  private final String url;
  private final Runnable hastenWaits;
  private final Connection connection;

  public JdbcSession(String url) throws SQLException {
    this(url, () -> {});
  }

  /// @param hastenWaits runs before each check of [#startWaiting]
  public JdbcSession(String url, Runnable hastenWaits) throws SQLException {
    this.hastenWaits = hastenWaits;
    this.url = url;
    this.connection = DriverManager.getConnection(url + "&preferQueryMode=simple");
  }

  /// Returns what the last statement came to: its rows as `a|b c|d`, the number of rows that it has
  /// changed, or `!` and its SQLSTATE.
  public String run(String sql) {
    try (Statement statement = connection.createStatement()) {
      String last = "";
      for (boolean rows = statement.execute(sql);
          rows || statement.getUpdateCount() >= 0;
          rows = statement.getMoreResults()) {
        last = rows ? text(statement.getResultSet()) : Integer.toString(statement.getUpdateCount());
      }
      return last;
    } catch (SQLException e) {
      return "!" + e.getSQLState();
    }
  }

  /// Runs statements that must succeed.
  public void ok(String sql) {
    assertThat(run(sql)).as(sql).doesNotStartWith("!");
  }

  private static String text(ResultSet rows) throws SQLException {
    return String.join(" ", Jdbc.rows(rows, "|"));
  }

  public CompletableFuture<String> start(String sql) {
    return CompletableFuture.supplyAsync(() -> run(sql), Thread::startVirtualThread);
  }

  /// Starts statements, and returns when they wait for a row.
  public CompletableFuture<String> startWaiting(String sql) throws SQLException {
    String pid = run("SELECT pg_backend_pid()");
    CompletableFuture<String> answer = start(sql);
    try (JdbcSession observer = new JdbcSession(url)) {
      Eventually.holds(
          sql + " to block",
          () -> {
            hastenWaits.run();
            if (!observer.run("SELECT pg_blocking_pids(" + pid + ")").equals("{}")) {
              return true;
            }
            assertThat(answer).as(sql).isNotDone();
            return false;
          });
    }
    return answer;
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
