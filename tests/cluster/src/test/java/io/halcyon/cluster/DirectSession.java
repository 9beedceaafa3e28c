package io.halcyon.cluster;

import io.halcyon.router.sql.ScheduledSessions;
import io.halcyon.router.sql.SqlServices;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.engine.cron.RunSessions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// An SQL session that runs its statements on the caller's thread, with no protocol in between.
/// Other sessions see it, wait for it and cancel it like any client. Not thread-safe.
public final class DirectSession implements AutoCloseable {
  private final RunSessions.Session session;
  private final int processId;
  private final AtomicReference<@Nullable SqlSession> cancellable = new AtomicReference<>();

  DirectSession(SqlServices services, String user, String database) {
    this.processId = services.processIds().getAsInt();
    this.session =
        new ScheduledSessions(services)
            .open(
                user,
                false,
                database,
                processId,
                () -> Optional.ofNullable(cancellable.get()).ifPresent(SqlSession::cancel));
    cancellable.set(session.sql());
  }

  /// Returns its `pg_backend_pid()`.
  public int processId() {
    return processId;
  }

  /// Returns the last statement's rows, each value as the engine holds it.
  ///
  /// @throws SqlError if a statement fails
  public List<List<@Nullable Object>> query(String sql) {
    return execute(sql).rows;
  }

  /// Returns what the last statement came to, as `JdbcSession` does: its rows as `a|b c|d`, the
  /// number of rows that it has changed, or `!` and its SQLSTATE.
  public String run(String sql) {
    try {
      return execute(sql).text;
    } catch (SqlError e) {
      return "!" + e.sqlState();
    }
  }

  /// Runs statements that must succeed.
  public void ok(String sql) {
    var _ = execute(sql);
  }

  private LastResult execute(String sql) {
    LastResult result = new LastResult();
    session.query(sql, result);
    return result;
  }

  @Override
  public void close() {
    session.close();
  }

  private final class LastResult implements Client {
    private List<List<@Nullable Object>> rows = List.of();
    private String text = "";
    private List<List<@Nullable Object>> nextRows = new ArrayList<>();
    private @Nullable StringJoiner nextText;

    @Override
    public void columns(List<OutputColumn> columns) {
      nextRows = new ArrayList<>();
      nextText = new StringJoiner(" ");
    }

    @Override
    public void rows(List<OutputColumn> columns, Batch batch) {
      for (int i = 0; i < batch.size(); i++) {
        List<@Nullable Object> row = new ArrayList<>();
        StringJoiner line = new StringJoiner("|");
        for (int column = 0; column < columns.size(); column++) {
          Object value = batch.row(i)[column];
          row.add(value);
          line.add(
              value == null
                  ? "null"
                  : TextFormats.write(columns.get(column).type(), value, session.sql().context()));
        }
        nextRows.add(row);
        Objects.requireNonNull(nextText).add(line.toString());
      }
    }

    @Override
    public void done(String tag) {
      String count = tag.substring(tag.lastIndexOf(' ') + 1);
      text = nextText != null ? nextText.toString() : count.matches("\\d+") ? count : "0";
      rows = nextRows;
      nextRows = new ArrayList<>();
      nextText = null;
    }

    @Override
    public void notice(String severity, SqlError notice) {}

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
      return SqlError.unsupported("COPY in a direct session");
    }
  }
}
