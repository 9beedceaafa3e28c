package io.halcyon.cli.shell;

import io.halcyon.cli.admin.AdminCommand;
import io.halcyon.cli.connection.ConnectionOptions;
import io.halcyon.cli.input.Arguments;
import io.halcyon.cli.input.TextInput;
import io.halcyon.cli.kv.Clients;
import io.halcyon.cli.kv.KvCommand;
import io.halcyon.cli.kv.KvContext;
import io.halcyon.cli.output.Bytes;
import io.halcyon.cli.output.CommandConventions;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Terminal;
import io.halcyon.cli.sql.EmbeddedSql;
import io.halcyon.cli.sql.PasswordFilteringHistory;
import io.halcyon.cli.txn.TxnInterpreter;
import io.halcyon.client.HalcyonClient;
import io.halcyon.rpc.Endpoints;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jline.reader.Completer;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.Parser;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.TerminalBuilder;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/// The interactive shell: key-value commands and SQL on one open connection. Runs on one thread.
public final class Shell {
  /// The statement that `help` and the demo's banner suggest.
  public static final String SQL_EXAMPLE =
      "SELECT n, n * n AS square FROM generate_series(1, 3) n;";

  private static final String HISTORY = ".halcyon_history";

  /// The one command that touches no keys, and so may run while a transaction is open.
  private static final String CLUSTER = "cluster";

  private final Terminal terminal;
  private final HalcyonClient client;
  private final CommandLine commands;
  private final TxnInterpreter transaction;
  private final EmbeddedSql sql;

  /// Defines the text that `help` shows with the list of commands.
  @Command(
      name = "",
      synopsisHeading = "",
      customSynopsis = "",
      footer = {
        "",
        "  help COMMAND   how to use it, with examples",
        "  exit           or Ctrl-D",
        "  begin          starts a key-value transaction: get, put, delete, scan, lock, savepoint,",
        "                 rollback to, release, then commit or rollback; see `help txn`",
        "",
        "SQL works as in `halcyon sql`. A statement ends with a semicolon and may span lines:",
        "  " + SQL_EXAMPLE,
        "  BEGIN;         with the semicolon, starts a SQL transaction; end it with COMMIT;",
        "  \\?             lists the backslash commands, such as \\d",
        "A transaction holds either SQL statements or key-value commands, not both.",
        "",
        "TAB completes commands, options, keys and SQL."
      })
  static final class Root implements Runnable {
    @Override
    public void run() {}
  }

  /// @param routers for the commands that have a connection of their own
  public Shell(Terminal terminal, HalcyonClient client, Endpoints routers) {
    this(terminal, client, routers, "");
  }

  /// @param user of the SQL session; empty for the default
  Shell(Terminal terminal, HalcyonClient client, Endpoints routers, String user) {
    this.sql = new EmbeddedSql(terminal, client, user, routers.addresses());
    this.terminal = terminal;
    this.client = client;
    this.transaction =
        new TxnInterpreter(client, terminal, new Printer(terminal, OutputFormat.TABLE), Bytes.TEXT);
    CommandLine root = new CommandLine(new Root());
    KvCommand.commands(new KvContext(terminal, Clients.shared(client)))
        .forEach(root::addSubcommand);
    root.addSubcommand(AdminCommand.cluster(terminal));
    root.getSubcommands().values().forEach(Shell::shortenExamples);
    this.commands = CommandConventions.apply(root, terminal);
    commands.setDefaultValueProvider(ConnectionOptions.defaults(routers));
  }

  private static void shortenExamples(CommandLine command) {
    var message = command.getCommandSpec().usageMessage();
    message.footer(
        Stream.of(message.footer())
            .map(line -> line.replace("halcyon kv ", "").replace("halcyon admin ", ""))
            .toArray(String[]::new));
    command.getSubcommands().values().forEach(Shell::shortenExamples);
  }

  /// Runs until the input ends.
  ///
  /// @return 1 if a piped command failed, otherwise 0. Reading stops after a failure in a
  ///   transaction, and after failed SQL unless `ON_ERROR_STOP` is off
  public int run() throws IOException {
    // The console is null if neither input nor output is a terminal.
    boolean person = Optional.ofNullable(System.console()).map(Console::isTerminal).orElse(false);
    try (sql) {
      return person ? interactive() : piped();
    } finally {
      transaction.close();
    }
  }

  private int piped() throws IOException {
    var input = new TextInput(terminal.in());
    int code = 0;
    for (String line = input.peekLine(); line != null; line = input.peekLine()) {
      if (isSql(line)) {
        boolean worked = allowsSql() && sql.runNextLine(input);
        code = worked ? code : 1;
        if (sql.hasEnded() || (!worked && (transaction.isOpen() || !sql.continuesAfterError()))) {
          break;
        }
        continue;
      }
      var _ = input.readLine();
      if (isExit(line)) {
        break;
      }
      boolean within = transaction.isOpen();
      if (!worked(line, UnaryOperator.identity())) {
        code = 1;
        if (within || inTransaction()) {
          break;
        }
      }
    }
    if (inTransaction()) {
      terminal.flush();
      terminal.err().println("error: the transaction was not committed, and is rolled back");
      return 1;
    }
    return code;
  }

  private boolean inTransaction() {
    return transaction.isOpen() || sql.inTransaction();
  }

  private boolean isSql(String entry) {
    return SqlRecognizer.isSql(
        entry, commands.getSubcommands().keySet(), transaction.isOpen(), sql.inTransaction());
  }

  /// Refuses SQL in a key-value transaction, whose commit or rollback would not cover it.
  private boolean allowsSql() {
    if (transaction.isOpen()) {
      terminal.report(
          "error: SQL cannot run in a key-value transaction: end it with commit or rollback,"
              + " without a semicolon. BEGIN; starts a SQL transaction");
    }
    return !transaction.isOpen();
  }

  /// @param check validates the line, and throws if it is invalid
  private boolean worked(String line, UnaryOperator<String> check) {
    List<String> words;
    try {
      words = TxnInterpreter.words(check.apply(line));
    } catch (IllegalArgumentException e) {
      terminal.report("error: " + e.getMessage());
      return false;
    }
    return execute(words) == 0;
  }

  private int interactive() throws IOException {
    try (org.jline.terminal.Terminal screen = TerminalBuilder.builder().system(true).build()) {
      Thread self = Thread.currentThread();
      screen.handle(
          org.jline.terminal.Terminal.Signal.INT,
          _ -> {
            if (!sql.cancel()) {
              self.interrupt();
            }
          });
      Parser words = new DefaultParser();
      Completer keys = new ShellCompleter(commands, client);
      LineReader reader =
          LineReaderBuilder.builder()
              .terminal(screen)
              .appName("halcyon")
              .parser((line, cursor, context) ->
                  (isSql(line) ? sql.parser() : words).parse(line, cursor, context))
              .completer((editor, line, candidates) ->
                  (isSql(line.line()) ? sql.completer() : keys).complete(editor, line, candidates))
              .history(new PasswordFilteringHistory())
              .variable(LineReader.SECONDARY_PROMPT_PATTERN, "halcyon-> ")
              .variable(LineReader.HISTORY_FILE, Path.of(System.getProperty("user.home"), HISTORY))
              .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
              .build();
      while (prompt(reader)) {
        // Clear the interrupt flag: Ctrl-C during a command cancels that command, not the shell.
        var _ = Thread.interrupted();
        terminal.flush();
      }
      return 0;
    }
  }

  /// Reads and runs one line.
  ///
  /// @return false at the end
  private boolean prompt(LineReader reader) throws IOException {
    try {
      String line =
          reader.readLine(
              sql.inFailedTransaction()
                  ? "halcyon!> "
                  : inTransaction() ? "halcyon*> " : "halcyon> ");
      if (isExit(line)) {
        return false;
      }
      if (isSql(line)) {
        boolean _ = allowsSql() && sql.runTyped(line, reader);
        return !sql.hasEnded();
      }
      boolean _ = worked(line, Arguments::typed);
      return true;
    } catch (UserInterruptException abandonedLine) {
      return true;
    } catch (EndOfFileException end) {
      return false;
    }
  }

  private static boolean isExit(String line) {
    String word = line.strip();
    return word.equals("exit") || word.equals("quit");
  }

  private int execute(List<String> words) {
    if (words.isEmpty()) {
      return 0;
    }
    if (words.getFirst().equals("help")) {
      return help(words);
    }
    if (sql.inTransaction() && !words.getFirst().equals(CLUSTER)) {
      terminal.report(
          "error: "
              + words.getFirst()
              + " cannot run in a SQL transaction: end it with COMMIT; or ROLLBACK;");
      return 1;
    }
    if (transaction.accepts(words.getFirst()) && !isLockCommand(words)) {
      int said = transaction.execute(words) ? 0 : 1;
      terminal.flush();
      return said;
    }
    if (transaction.isOpen()
        && commands.getSubcommands().containsKey(words.getFirst())
        && !words.getFirst().equals(CLUSTER)) {
      terminal
          .err()
          .println(
              "error: "
                  + words.getFirst()
                  + " cannot run in a transaction: commit it or roll it back first");
      return 1;
    }
    int code = commands.execute(words.toArray(String[]::new));
    terminal.flush();
    return code;
  }

  /// Outside a transaction, `lock acquire NAME` is the command and not a lock on two keys.
  private boolean isLockCommand(List<String> words) {
    CommandLine command = commands.getSubcommands().get(words.getFirst());
    return !transaction.isOpen()
        && command != null
        && words.size() > 1
        && command.getSubcommands().containsKey(words.get(1));
  }

  private int help(List<String> words) {
    CommandLine wanted = words.size() > 1 ? commands.getSubcommands().get(words.get(1)) : commands;
    if (wanted == null) {
      terminal.err().println("no such command: " + words.get(1));
      return 1;
    }
    wanted.usage(wanted.getOut());
    terminal.flush();
    return 0;
  }
}
