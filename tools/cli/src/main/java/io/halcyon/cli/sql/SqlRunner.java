package io.halcyon.cli.sql;

import io.halcyon.cli.output.CsvOutput;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlResult;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import io.halcyon.core.failure.SqlState;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs statements on a session and prints what they return. Failures are thrown. Owned by one
/// thread.
final class SqlRunner {
  private static final Set<String> CHANGES = Set.of("INSERT", "UPDATE", "DELETE", "MERGE");

  private final Connection connection;
  private final ScriptState state;
  private final Terminal terminal;
  private final Copier copier;
  private SqlFormat format;
  private boolean expanded;
  private boolean timing;
  private @Nullable CsvOutput spreadsheet;

  SqlRunner(
      Connection connection,
      ScriptState state,
      Terminal terminal,
      SqlFormat format,
      boolean timing) {
    this.connection = connection;
    this.state = state;
    this.terminal = terminal;
    this.copier = new Copier(connection, state.encoding(), terminal);
    this.format = format;
    this.timing = timing;
  }

  SqlSession session() {
    return connection.session();
  }

  void format(SqlFormat newFormat) {
    format = newFormat;
  }

  /// @param argument `on`, `off`, or empty to toggle
  /// @return whether expanded display is now on
  boolean switchExpanded(String argument) {
    boolean toggles = argument.isEmpty() || argument.equals("auto");
    expanded = toggles ? !expanded : Variables.isOn("the argument", argument);
    return expanded;
  }

  /// @param argument `on`, `off`, or empty to toggle
  /// @return whether timing is now on
  boolean switchTiming(String argument) {
    timing = argument.isEmpty() ? !timing : Variables.isOn("the argument", argument);
    return timing;
  }

  /// Runs one statement that exchanges no copy data.
  void run(String sql) throws IOException {
    timed(progress -> {
      String tag = state.encoding().apply(sql);
      if (tag.isEmpty()) {
        results(sql, progress);
        adoptSessionEncoding();
      } else {
        tell(tag);
      }
    });
  }

  void copy(CopyStatement copy, Copier.InlineData inline) throws IOException {
    if (!copy.in() && format == SqlFormat.SPREADSHEET) {
      terminal.report(
          "WARNING:  COPY writes exact data, formulas included; use SELECT for a spreadsheet");
    }
    boolean printsData = !copy.in() && (copy.usesStandardStream() || copy.target().is("pstdout"));
    timed(progress -> {
      if (printsData) {
        progress.hide();
      }
      long rows = copier.copy(copy, inline);
      progress.hide();
      if (copy.usesStandardStream() && copy.in()) {
        tell("COPY " + rows);
      } else if (!printsData && !isQuiet()) {
        terminal.out().println("COPY " + rows);
      }
    });
  }

  /// Prints a command tag or similar status, in table format only.
  void tell(String status) {
    if (format == SqlFormat.TABLE && !isQuiet()) {
      terminal.out().println(status);
    }
  }

  private boolean isQuiet() {
    return state.variables().isOn(Variables.QUIET);
  }

  /// Adopts a `client_encoding` that `set_config` or `SET LOCAL` has set on the router, and resets
  /// the session to UTF-8. The router would otherwise misread the UTF-8 data of a later `COPY`.
  private void adoptSessionEncoding() {
    String reported = session().settings().getOrDefault("client_encoding", "UTF8");
    if (!reported.equals("UTF8")) {
      state.encoding().set(reported);
      session().update("SET client_encoding = 'UTF8'");
    }
  }

  private interface Work {
    void run(StatementProgress progress) throws IOException;
  }

  private void timed(Work work) throws IOException {
    StatementProgress progress = new StatementProgress(terminal);
    try (progress) {
      work.run(progress);
      terminal.deliver();
    } finally {
      if (timing) {
        terminal.report("Time: %.3f ms".formatted(progress.elapsed().toNanos() / 1e6));
      }
    }
  }

  private void results(String sql, StatementProgress progress) throws IOException {
    try (SqlResult result =
        RowPrinter.wantsText(format) ? session().executeAsText(sql) : session().execute(sql)) {
      do {
        if (result.returnsRows()) {
          print(result, progress);
        } else if (!result.tag().isEmpty()) {
          progress.hide();
          tell(result.tag());
        }
      } while (result.nextStatement());
    } catch (SqlException e) {
      // As in psql, the COMMIT of a failed transaction is no further error.
      if (!e.sqlState().equals(SqlState.IN_FAILED_SQL_TRANSACTION)
          || !(e.getCause() instanceof SqlException)) {
        throw e;
      }
      progress.hide();
      tell("ROLLBACK");
    }
  }

  private void print(SqlResult result, StatementProgress progress) throws IOException {
    SqlRow row = result.next();
    progress.hide();
    RowPrinter printer =
        switch (format) {
          case TABLE ->
              expanded
                  ? new ExpandedPrinter(result.columns(), terminal.out())
                  : new TablePrinter(result.columns(), terminal.out());
          case CSV -> new CsvPrinter(result.columns(), CsvOutput.exact(terminal.dataWriter()));
          case SPREADSHEET -> new CsvPrinter(result.columns(), spreadsheet());
          case JSON -> new JsonPrinter(result.columns(), terminal.data());
        };
    while (row != null) {
      printer.row(row);
      row = result.next();
    }
    printer.end();
    if (CHANGES.contains(result.tag().split(" ", 2)[0])) {
      tell(result.tag());
    }
  }

  /// All results share one output, so that only the first has a byte-order mark.
  private CsvOutput spreadsheet() throws IOException {
    if (spreadsheet == null) {
      spreadsheet = CsvOutput.forSpreadsheets(terminal.dataWriter());
    }
    return spreadsheet;
  }
}
