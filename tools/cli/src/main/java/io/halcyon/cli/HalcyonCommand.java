package io.halcyon.cli;

import io.halcyon.bench.BenchCommand;
import io.halcyon.cli.admin.AdminCommand;
import io.halcyon.cli.admin.DoctorCommand;
import io.halcyon.cli.backup.BackupCommand;
import io.halcyon.cli.backup.RestoreCommand;
import io.halcyon.cli.certificate.CertificateCommand;
import io.halcyon.cli.chaos.ChaosCommand;
import io.halcyon.cli.chaos.InProcessCommands;
import io.halcyon.cli.cluster.ClusterCommand;
import io.halcyon.cli.connection.TlsOptions;
import io.halcyon.cli.dataset.DataSetCommand;
import io.halcyon.cli.demo.DemoCommand;
import io.halcyon.cli.feed.FeedCommand;
import io.halcyon.cli.kv.Clients;
import io.halcyon.cli.kv.KvCommand;
import io.halcyon.cli.kv.KvContext;
import io.halcyon.cli.kv.TxnGroupCommand;
import io.halcyon.cli.output.Failures;
import io.halcyon.cli.output.Terminal;
import io.halcyon.cli.recovery.RecoverCommand;
import io.halcyon.cli.server.ConfigCommand;
import io.halcyon.cli.server.NodeCommand;
import io.halcyon.cli.server.RouterCommand;
import io.halcyon.cli.shell.ShellCommand;
import io.halcyon.cli.sql.SqlCommand;
import io.halcyon.cli.verify.VerifyCommand;
import io.halcyon.core.config.ConfigException;
import io.halcyon.core.config.DurationText;
import io.halcyon.core.failure.HalcyonException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The root of all commands.
@Command(
    name = "halcyon",
    header = "A distributed, replicated, sharded SQL and key-value database.",
    versionProvider = Version.class,
    footerHeading = "%nGet started:%n",
    footer = {
      "  halcyon demo                 a cluster in one process, with a shell",
      "  halcyon cluster start        a local cluster of separate processes",
      "  halcyon kv put greeting hello && halcyon kv get greeting",
      "  halcyon sql                  SQL on a running cluster",
      "",
      "Every command has --help with examples. Exit codes: 0 success, 1 failure, 2 "
          + "usage error."
    })
public final class HalcyonCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  private HalcyonCommand() {}

  /// Returns what understands a command line: the command that it begins with, else the whole tree.
  /// Reading the options of all would take longer than most commands do.
  public static CommandLine line(Terminal terminal, String... arguments) {
    Map<String, Supplier<Object>> commands = commands(terminal);
    if (arguments.length > 0 && commands.containsKey(arguments[0])) {
      commands.keySet().retainAll(Set.of(arguments[0]));
    }
    CommandLine root = new CommandLine(new HalcyonCommand());
    commands.forEach((name, command) -> root.addSubcommand(name, command.get()));
    return settings(root, terminal);
  }

  private static Map<String, Supplier<Object>> commands(Terminal terminal) {
    Map<String, Supplier<Object>> all = new LinkedHashMap<>();
    all.put("demo", () -> new DemoCommand(terminal));
    all.put("cluster", () -> ClusterCommand.line(terminal));
    all.put("kv", () -> kv(terminal));
    all.put("sql", () -> new SqlCommand(terminal));
    all.put("feed", () -> new FeedCommand(terminal));
    all.put("txn", () -> TxnGroupCommand.line(new KvContext(terminal, Clients.connecting())));
    all.put("admin", () -> AdminCommand.line(terminal));
    all.put("doctor", () -> new DoctorCommand(terminal));
    all.put("backup", () -> BackupCommand.line(terminal));
    all.put("restore", () -> new RestoreCommand(terminal));
    all.put("recover", () -> RecoverCommand.line(terminal));
    all.put("cert", () -> CertificateCommand.line(terminal));
    all.put("verify", () -> VerifyCommand.line(terminal));
    all.put("chaos", () -> new ChaosCommand(terminal, new InProcessCommands(HalcyonCommand::line)));
    all.put("node", () -> new NodeCommand(terminal));
    all.put("router", () -> new RouterCommand(terminal));
    all.put("config", () -> new ConfigCommand(terminal));
    all.put("dataset", () -> new DataSetCommand(terminal));
    all.put("bench", () -> BenchCommand.line(TlsOptions::new));
    all.put("version", () -> new VersionCommand(terminal));
    return all;
  }

  private static CommandLine kv(Terminal terminal) {
    CommandLine kv = new CommandLine(new KvCommand());
    KvCommand.commands(new KvContext(terminal, Clients.connecting())).forEach(kv::addSubcommand);
    return kv.addSubcommand(new ShellCommand(terminal));
  }

  /// Applies what all commands have in common: how types are read, where output goes, what failures
  /// look like.
  public static CommandLine settings(CommandLine root, Terminal terminal) {
    addHelp(root);
    terminal.printHelpOf(root);
    return root.registerConverter(Duration.class, DurationText::parse)
        .setCaseInsensitiveEnumValuesAllowed(true)
        // An argument such as @ann is text, not the name of a file of arguments.
        .setExpandAtFiles(false)
        .setUsageHelpWidth(100)
        .setExecutionStrategy(parsed -> execute(parsed, terminal))
        .setParameterExceptionHandler((wrong, _) -> explain(wrong, terminal))
        .setExecutionExceptionHandler(failures(terminal));
  }

  /// Runs a command, which has not worked if its output was lost.
  private static int execute(CommandLine.ParseResult parsed, Terminal terminal) {
    int code = new CommandLine.RunLast().execute(parsed);
    try {
      terminal.deliver();
    } catch (UncheckedIOException e) {
      throw new CommandLine.ExecutionException(parsed.commandSpec().commandLine(), "no output", e);
    }
    return code;
  }

  /// Says what is wrong with a command line, and shows help only where it is short.
  private static int explain(ParameterException wrong, Terminal terminal) {
    CommandLine command = wrong.getCommandLine();
    terminal.report("error: " + wrong.getMessage());
    boolean group =
        !command.getSubcommands().isEmpty()
            && command.getCommandSpec().options().stream()
                .allMatch(option -> option.usageHelp() || option.versionHelp());
    if (!CommandLine.UnmatchedArgumentException.printSuggestions(wrong, command.getErr())) {
      if (group) {
        terminal.err().println();
        command.usage(command.getErr());
      } else {
        terminal
            .err()
            .println("See: " + command.getCommandSpec().qualifiedName().strip() + " --help");
      }
    }
    return CommandLine.ExitCode.USAGE;
  }

  private static void addHelp(CommandLine line) {
    if (!line.getCommandSpec().mixinStandardHelpOptions()) {
      line.getCommandSpec().mixinStandardHelpOptions(true);
    }
    line.getSubcommands().values().forEach(HalcyonCommand::addHelp);
  }

  private static IExecutionExceptionHandler failures(Terminal terminal) {
    return (exception, _, _) -> {
      terminal.flush();
      switch (exception) {
        case HalcyonException failed -> {
          terminal.report("error: " + failed.failure().message());
          String hint = Failures.hint(failed.failure());
          if (!hint.isEmpty()) {
            terminal.err().println(hint);
          }
        }
        case ConfigException wrong -> {
          terminal.err().println("error: " + wrong.getMessage());
          return CommandLine.ExitCode.USAGE;
        }
        case Exception coding
            when coding instanceof CharacterCodingException
                || coding.getCause() instanceof CharacterCodingException ->
            terminal
                .err()
                .println("error: the input is not UTF-8: convert it, for instance with iconv");
        case Exception other -> {
          String message = other.getMessage();
          terminal.report(
              "error: " + (message == null || message.isBlank() ? other.toString() : message));
          if (Boolean.getBoolean("halcyon.stacktrace")) {
            other.printStackTrace(terminal.err());
          }
        }
      }
      return CommandLine.ExitCode.SOFTWARE;
    };
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "name a command");
  }
}
