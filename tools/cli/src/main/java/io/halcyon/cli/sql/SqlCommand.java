package io.halcyon.cli.sql;

import io.halcyon.cli.connection.ConnectionOptions;
import io.halcyon.cli.input.EncodingOption;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlSession;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Runs SQL interactively or from scripts.
@Command(
    name = "sql",
    header = "Runs SQL: an interactive shell, or statements and files.",
    description = {
      "Without -e and -f, opens a shell or, if standard input is not a terminal, runs "
          + "the statements read from it. Execution stops at the first error unless "
          + "--keep-going is given; the exit code is 1 in both cases."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon sql",
      "  halcyon sql -e 'SELECT version()'",
      "  halcyon sql -o json -e 'SELECT id, email FROM users' | jq .email",
      "  halcyon sql -f schema.sql -f data.sql",
      "  halcyon sql -o spreadsheet -e 'SELECT * FROM orders' > for-excel.csv",
      "  pg_dump --no-owner --no-privileges shop | halcyon sql",
      "  halcyon sql -e \"COPY orders TO STDOUT (FORMAT csv)\" > orders.csv"
    })
public final class SqlCommand implements Callable<Integer> {
  private final Terminal terminal;

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();
  @Mixin private final EncodingOption encoding = new EncodingOption();

  @Option(
      names = {"-e", "--execute"},
      paramLabel = "SQL",
      description = "Run these statements; may be given several times.")
  private List<String> statements = List.of();

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description =
          "Run the statements of a file, after those of -e; - is standard input. May be given several times.")
  private List<Path> files = List.of();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "table",
      description =
          "table, csv (exact), spreadsheet (CSV in which formulas such as =1+1 are text) or json:"
              + " one object a line (${DEFAULT-VALUE}).")
  private SqlFormat format = SqlFormat.TABLE;

  @Option(
      names = {"-d", "--database"},
      paramLabel = "NAME",
      description = "Database name; if omitted, the default database.")
  private String database = "";

  @Option(names = "--timing", description = "Print how long each statement takes.")
  private boolean timing;

  @Option(names = "--keep-going", description = "Continue after a failed statement.")
  private boolean keepGoing;

  public SqlCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    SqlOptions options =
        new SqlOptions(connection.user(), database, Map.of("application_name", "halcyon sql"));
    try (HalcyonClient client = HalcyonClient.builder().routers(connection.routers()).build()) {
      try (Connection open =
          new Connection(client.sql(), options, notice -> SqlErrors.print(notice, terminal))) {
        return run(open) ? 0 : 1;
      } catch (SqlException e) {
        SqlErrors.print(e, "", terminal);
        return 1;
      }
    }
  }

  private boolean run(Connection open) throws IOException {
    ScriptState state = new ScriptState(encoding.charset(), !keepGoing);
    Interpreter interpreter =
        new Interpreter(open, state, terminal, format, timing, connection.addresses());
    if (statements.isEmpty() && files.isEmpty()) {
      // The console is null if neither input nor output is a terminal.
      boolean person = Optional.ofNullable(System.console()).map(Console::isTerminal).orElse(false);
      if (person) {
        greet(open.session());
        new SqlShell(terminal, open, interpreter).run();
        return true;
      }
      return interpreter.runStandardInput();
    }
    boolean good = true;
    for (String each : statements) {
      good = (good || interpreter.continuesAfterError()) && interpreter.runText(each) && good;
    }
    for (Path file : files) {
      if (good || interpreter.continuesAfterError()) {
        good &=
            file.toString().equals("-")
                ? interpreter.runStandardInput()
                : interpreter.runFile(file);
      }
    }
    return good;
  }

  private void greet(SqlSession session) {
    terminal
        .out()
        .printf(
            "Halcyon SQL, server %s at %s. \\? for help, \\q to quit.%n%n",
            session.settings().get("server_version"), String.join(",", connection.addresses()));
    terminal.flush();
  }
}
