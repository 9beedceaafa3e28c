package io.halcyon.cli.sql;

import io.halcyon.cli.input.Arguments;
import io.halcyon.cli.output.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;

/// The interactive shell of SQL. Runs on one thread.
final class SqlShell {
  static final String SESSION_LOST = "The session was lost; start the shell again.";

  private static final String HISTORY = ".halcyon_sql_history";

  private final Terminal terminal;
  private final Connection connection;
  private final Interpreter interpreter;

  SqlShell(Terminal terminal, Connection connection, Interpreter interpreter) {
    this.terminal = terminal;
    this.connection = connection;
    this.interpreter = interpreter;
  }

  /// Runs until the user exits.
  void run() throws IOException {
    try (org.jline.terminal.Terminal screen = TerminalBuilder.builder().system(true).build()) {
      screen.handle(org.jline.terminal.Terminal.Signal.INT, _ -> connection.session().cancel());
      LineReader reader =
          LineReaderBuilder.builder()
              .terminal(screen)
              .appName("halcyon-sql")
              .parser(new SqlLineParser())
              .completer(new SqlCompleter(connection::client))
              .history(new PasswordFilteringHistory())
              .variable(LineReader.HISTORY_FILE, Path.of(System.getProperty("user.home"), HISTORY))
              .variable(LineReader.SECONDARY_PROMPT_PATTERN, "halcyon-> ")
              .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
              .option(LineReader.Option.CASE_INSENSITIVE, true)
              .build();
      while (!connection.session().isClosed() && prompt(reader)) {
        terminal.flush();
      }
      if (connection.session().isClosed()) {
        terminal.err().println(SESSION_LOST);
      }
    }
  }

  /// Reads and runs one line, or as many lines as complete a statement.
  ///
  /// @return false if the shell must exit
  private boolean prompt(LineReader reader) throws IOException {
    String text;
    try {
      text = Arguments.typed(reader.readLine(prompt()));
    } catch (IllegalArgumentException e) {
      terminal.report("error: " + e.getMessage());
      return true;
    } catch (UserInterruptException abandoned) {
      return true;
    } catch (EndOfFileException end) {
      return false;
    }
    if (MetaCommands.isQuit(text)) {
      return false;
    }
    String script = text.strip().equalsIgnoreCase("help") ? "\\?" : text;
    boolean _ = interpreter.runTyped(script, _ -> typedData(reader));
    return true;
  }

  /// Returns the data that the user types for a `COPY FROM STDIN`, up to `\.` or Ctrl-D.
  static CopyLines typedData(LineReader editor) {
    // Use a separate editor, so that data lines are neither parsed as statements nor added to the
    // history.
    LineReader lines =
        LineReaderBuilder.builder()
            .terminal(editor.getTerminal())
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true) // expansion strips backslashes
            .build();
    return new CopyLines(() -> typedLine(lines), true);
  }

  private static @Nullable String typedLine(LineReader lines) throws IOException {
    try {
      return Arguments.typed(lines.readLine(">> ")) + "\n";
    } catch (EndOfFileException end) {
      return null;
    } catch (UserInterruptException e) {
      throw new IOException("canceled by user", e);
    }
  }

  private String prompt() {
    return switch (connection.session().transaction()) {
      case NONE -> "halcyon=> ";
      case OPEN -> "halcyon=*> ";
      case FAILED -> "halcyon=!> ";
    };
  }
}
