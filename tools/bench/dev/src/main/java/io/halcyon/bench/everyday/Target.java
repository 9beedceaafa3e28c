package io.halcyon.bench.everyday;

import io.halcyon.client.SqlException;
import io.halcyon.client.SqlResult;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.postgresql.PGConnection;

/// A session in one database, through one interface. Not thread-safe.
interface Target extends AutoCloseable {
  /// Runs one or more statements, and returns the rows of all as text.
  List<String> run(String sql) throws SQLException, IOException;

  @Override
  void close() throws SQLException;

  private static boolean isCopy(String sql) {
    return sql.regionMatches(true, 0, "copy ", 0, "copy ".length());
  }

  /// Through PostgreSQL's protocol.
  record Jdbc(Connection connection) implements Target {
    @Override
    public List<String> run(String sql) throws SQLException, IOException {
      if (isCopy(sql)) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        connection.unwrap(PGConnection.class).getCopyAPI().copyOut(sql, text);
        return text.toString(StandardCharsets.UTF_8).lines().toList();
      }
      List<String> rows = new ArrayList<>();
      try (Statement statement = connection.createStatement()) {
        statement.setEscapeProcessing(false);
        for (boolean hasRows = statement.execute(sql);
            hasRows || statement.getUpdateCount() >= 0;
            hasRows = statement.getMoreResults()) {
          if (hasRows) {
            add(statement.getResultSet(), rows);
          }
        }
      }
      return rows;
    }

    private static void add(ResultSet result, List<String> rows) throws SQLException {
      int columns = result.getMetaData().getColumnCount();
      while (result.next()) {
        StringJoiner row = new StringJoiner("|");
        for (int column = 1; column <= columns; column++) {
          row.add(result.getString(column));
        }
        rows.add(row.toString());
      }
    }

    @Override
    public void close() throws SQLException {
      connection.close();
    }
  }

  /// Through the Java client.
  record Grpc(SqlSession session) implements Target {
    @Override
    public List<String> run(String sql) throws SQLException, IOException {
      try {
        if (isCopy(sql)) {
          ByteArrayOutputStream text = new ByteArrayOutputStream();
          session.copyOut(sql, text);
          return text.toString(StandardCharsets.UTF_8).lines().toList();
        }
        return rows(sql);
      } catch (SqlException e) {
        throw new SQLException(e.getMessage(), e.sqlState(), e);
      }
    }

    private List<String> rows(String sql) {
      List<String> rows = new ArrayList<>();
      try (SqlResult result = session.executeAsText(sql)) {
        do {
          for (SqlRow each : result) {
            StringJoiner row = new StringJoiner("|");
            for (int column = 0; column < each.columns().size(); column++) {
              row.add(each.getString(column));
            }
            rows.add(row.toString());
          }
        } while (result.nextStatement());
      }
      return rows;
    }

    @Override
    public void close() {
      session.close();
    }
  }
}
