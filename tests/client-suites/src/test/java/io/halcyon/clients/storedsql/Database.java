package io.halcyon.clients.storedsql;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.clients.Command;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/// A new database in either system, with one session. Closing it drops it.
final class Database implements AutoCloseable {
  /// A role that owns nothing, and to which policies apply.
  static final String CREATE_ROLE = "create role plain";

  static final String SETTINGS = "set app.tenant = '2'";

  /// As in `psql`, runs the text that a query returns.
  static final String GEXEC = " \\gexec";

  private static final AtomicInteger NUMBERS = new AtomicInteger();

  private final String address;
  private final String name = "stored_sql_" + NUMBERS.incrementAndGet();
  private final Connection session;

  Database(String address) throws SQLException {
    this.address = address;
    administer(address, "create database " + name);
    session = Jdbc.connectToDatabase(address, name, "user=halcyon", "preferQueryMode=simple");
    Jdbc.run(session, SETTINGS);
  }

  static void administer(String address, String sql) throws SQLException {
    try (Connection connection = Jdbc.connectToDatabase(address, "postgres", "user=halcyon")) {
      Jdbc.run(connection, sql);
    }
  }

  /// Returns the rows of a query that must succeed, in its order.
  List<String[]> rows(String query) throws SQLException {
    return Jdbc.rows(session, query, "\t").stream().map(row -> row.split("\t", -1)).toList();
  }

  /// Runs statements, and returns the first error or the last result.
  Answer run(String sql) throws SQLException {
    if (sql.endsWith(GEXEC)) {
      Answer text = run(sql.substring(0, sql.length() - GEXEC.length()));
      return text.lines().size() == 2 ? run(text.lines().getLast()) : text;
    }
    try (Statement statement = session.createStatement()) {
      statement.setEscapeProcessing(false);
      List<String> lines = new ArrayList<>();
      for (boolean query = statement.execute(sql);
          query || statement.getUpdateCount() >= 0;
          query = statement.getMoreResults()) {
        lines = query ? lines(statement.getResultSet()) : new ArrayList<>();
      }
      lines.addAll(firedTriggers(statement));
      return Answer.of(lines);
    } catch (SQLException e) {
      if (session.isClosed() || e.getSQLState() == null) {
        throw new SQLException("no answer to " + sql, e);
      }
      return Answer.error(e.getSQLState(), String.valueOf(e.getMessage()));
    }
  }

  /// As {@link #run}, in a transaction that is rolled back.
  Answer attempt(String sql) throws SQLException {
    Answer answer = run("begin; " + sql);
    Jdbc.run(session, "rollback");
    return answer;
  }

  /// Returns whether a script succeeds and a probe then has an answer. Rolls both back.
  boolean leadsTo(List<String> script, String probe, Answer answer) throws SQLException {
    boolean leads =
        run("begin; " + String.join("; ", script)).succeeded() && run(probe).agreesWith(answer);
    Jdbc.run(session, "rollback");
    return leads;
  }

  /// Restores a dump of another database, past any errors, and returns these.
  List<String> restore(Path dump) {
    Command.Result result =
        client("psql", "-Xq", "--echo-errors", "--set=VERBOSITY=verbose", "--file=" + dump);
    assertThat(result.code()).as("psql says: %s", result.output()).isZero();
    return List.of(result.output().split("(?m)^psql:\\S+ ")).stream()
        .filter(message -> message.startsWith("ERROR") || message.startsWith("STATEMENT"))
        .map(message -> message.replaceAll("(?m)^LOCATION.*", "").replaceAll("\\s+", " "))
        .toList();
  }

  Path dump(Path directory) throws IOException {
    Path file = Files.createTempFile(directory, name, ".sql");
    Command.Result result = client("pg_dump", "--file=" + file);
    assertThat(result.code()).as("pg_dump says: %s", result.output()).isZero();
    return file;
  }

  private Command.Result client(String... command) {
    List<String> all = new ArrayList<>(List.of(command));
    all.add("--dbname=postgresql://halcyon@%s/%s".formatted(address, name));
    return Command.run(Path.of("."), Map.of(), all);
  }

  private static List<String> lines(ResultSet result) throws SQLException {
    List<String> names = new ArrayList<>();
    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
      names.add(result.getMetaData().getColumnLabel(i));
    }
    List<String> lines = new ArrayList<>(List.of(String.join("|", names)));
    lines.addAll(Jdbc.rows(result, "|").stream().sorted().toList());
    return lines;
  }

  private static List<String> firedTriggers(Statement statement) throws SQLException {
    List<String> notices = new ArrayList<>();
    for (SQLWarning w = statement.getWarnings(); w != null; w = w.getNextWarning()) {
      notices.add(String.valueOf(w.getMessage()));
    }
    return notices.stream().filter(notice -> notice.startsWith("fired")).sorted().toList();
  }

  @Override
  public void close() throws SQLException {
    session.close();
    administer(address, "drop database " + name + " with (force)");
  }
}
