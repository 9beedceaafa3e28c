package io.halcyon.router.sql;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs the router's own queries on system views, with all privileges, in sessions that are neither
/// listed nor counted. The caller decides who may see the result. Thread-safe; blocks.
public record SystemQueries(SqlServices services) {
  /// No role can have this name, and an unauthenticated name without a role has all privileges.
  private static final String USER = "pg_console";

  /// Settings stored for the database are not applied: its owner could otherwise put functions of
  /// their own on the search path.
  private static final Map<String, String> SETTINGS =
      Map.of(
          "search_path", "pg_catalog",
          "default_transaction_read_only", "on",
          "statement_timeout", "5s");

  /// The outcome of a query.
  ///
  /// @param rows values by column name, without the NULLs
  public record Result(List<Map<String, Object>> rows, List<String> warnings) {}

  /// @param sql must not contain text from users
  /// @throws SqlError if the query fails or times out
  public Result run(DatabaseDescriptor database, String sql) {
    Identity identity =
        new Identity(USER, database.name(), database.id(), 0, false, AuditAndQuotaHook.NONE);
    RowCollector collector = new RowCollector();
    try (SqlSession session = services.unlisted(new Settings(USER, SETTINGS), identity)) {
      session.beginRequest();
      try {
        session.query(sql, collector);
      } catch (SqlError e) {
        throw session.withTimeoutReason(e);
      } finally {
        session.endRequest();
      }
    }
    return new Result(List.copyOf(collector.rows), List.copyOf(collector.warnings));
  }

  private static final class RowCollector implements Client {
    private final List<Map<String, Object>> rows = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    @Override
    public void rows(List<OutputColumn> columns, Batch batch) {
      for (int i = 0; i < batch.size(); i++) {
        @Nullable Object[] values = batch.row(i);
        Map<String, Object> row = new LinkedHashMap<>();
        for (int column = 0; column < columns.size(); column++) {
          Object value = values[column];
          if (value != null) {
            row.put(columns.get(column).name(), value);
          }
        }
        rows.add(row);
      }
    }

    @Override
    public void notice(String severity, SqlError notice) {
      warnings.add(notice.message());
    }

    @Override
    public void columns(List<OutputColumn> columns) {}

    @Override
    public void done(String tag) {}

    @Override
    public void emptyQuery() {}

    @Override
    public void setting(String name, String value) {}

    @Override
    public void copyIn(int columns, boolean binary) {
      throw noCopy();
    }

    @Override
    public byte[] copyData() {
      throw noCopy();
    }

    @Override
    public void copyData(List<byte[]> data) {
      throw noCopy();
    }

    @Override
    public void copyOut(int columns, boolean binary) {
      throw noCopy();
    }

    @Override
    public void copyDone() {
      throw noCopy();
    }

    private static SqlError noCopy() {
      return SqlError.unsupported("COPY in a system query");
    }
  }
}
