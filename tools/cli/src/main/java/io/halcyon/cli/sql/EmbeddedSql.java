package io.halcyon.cli.sql;

import io.halcyon.cli.input.Arguments;
import io.halcyon.cli.input.TextInput;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlSession.Transaction;
import io.halcyon.core.failure.HalcyonException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.Parser;
import org.jspecify.annotations.Nullable;

/// Embeds the interpreter of `halcyon sql` in a shell that also has other commands. The session
/// opens with the first statement. Not thread-safe, except for {@link #cancel}.
public final class EmbeddedSql implements AutoCloseable {
  private record Open(Connection connection, Interpreter interpreter) {}

  private interface Work {
    boolean run(Interpreter interpreter) throws IOException;
  }

  private final Terminal terminal;
  private final HalcyonClient client;
  private final SqlOptions options;
  private final List<String> routers;
  private @Nullable Open open;
  private volatile @Nullable Connection running;

  /// @param user empty for the default
  /// @param routers the addresses that `\conninfo` shows
  public EmbeddedSql(Terminal terminal, HalcyonClient client, String user, List<String> routers) {
    this.terminal = terminal;
    this.client = client;
    this.options = new SqlOptions(user, "", Map.of("application_name", "halcyon shell"));
    this.routers = List.copyOf(routers);
  }

  /// Returns the line editor's parser, which asks for more lines until a statement is complete.
  public Parser parser() {
    return new SqlLineParser();
  }

  public Completer completer() {
    return new SqlCompleter(
        () -> open == null ? client.sql().with(options) : open.connection().client());
  }

  /// Runs interactive input, and returns whether all of it succeeded.
  ///
  /// @param editor the line editor whose terminal supplies the data of a `COPY FROM STDIN`
  public boolean runTyped(String text, LineReader editor) throws IOException {
    return run(interpreter ->
        interpreter.runTyped(Arguments.typed(text), _ -> SqlShell.typedData(editor)));
  }

  /// Runs the statements that begin on the next line of piped input, and returns whether all
  /// succeeded.
  public boolean runNextLine(TextInput input) throws IOException {
    return run(interpreter -> interpreter.runNextLine(input));
  }

  private boolean run(Work work) throws IOException {
    boolean worked = false;
    try {
      Open current = open();
      running = current.connection();
      worked = work.run(current.interpreter());
    } catch (SqlException e) {
      SqlErrors.print(e, "", terminal);
    } catch (HalcyonException e) {
      terminal.report("error: " + e.failure().message());
    } catch (IllegalArgumentException e) {
      terminal.report("error: " + e.getMessage());
    } finally {
      running = null;
    }
    if (isLost()) {
      terminal.report(SqlShell.SESSION_LOST);
    }
    return worked;
  }

  private Open open() {
    if (open == null) {
      var connection =
          new Connection(client.sql(), options, notice -> SqlErrors.print(notice, terminal));
      var state = new ScriptState(StandardCharsets.UTF_8, true);
      open =
          new Open(
              connection,
              new Interpreter(connection, state, terminal, SqlFormat.TABLE, false, routers));
    }
    return open;
  }

  /// Cancels the running statement; returns false if there is none.
  public boolean cancel() {
    Connection connection = running;
    if (connection != null) {
      connection.session().cancel();
    }
    return connection != null;
  }

  /// Returns whether an explicit transaction is open or has failed.
  public boolean inTransaction() {
    return transaction() != Transaction.NONE;
  }

  public boolean inFailedTransaction() {
    return transaction() == Transaction.FAILED;
  }

  private Transaction transaction() {
    return open == null ? Transaction.NONE : open.connection().session().transaction();
  }

  /// Returns whether piped input is read further after a failure.
  public boolean continuesAfterError() {
    return open != null && open.interpreter().continuesAfterError();
  }

  /// Returns whether the shell must end: `\q` was run, or the session is lost.
  public boolean hasEnded() {
    return isLost() || (open != null && open.interpreter().hasQuit());
  }

  private boolean isLost() {
    return open != null && open.connection().session().isClosed();
  }

  @Override
  public void close() {
    if (open != null) {
      open.connection().close();
    }
  }
}
