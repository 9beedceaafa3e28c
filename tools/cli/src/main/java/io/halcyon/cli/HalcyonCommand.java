package io.halcyon.cli;

import io.halcyon.bench.BenchCommand;
import io.halcyon.cli.admin.AdminCommand;
import io.halcyon.cli.admin.DoctorCommand;
import io.halcyon.cli.audit.AuditCommand;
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
import io.halcyon.cli.migrate.MigrateCommand;
import io.halcyon.cli.migrate.check.TrialCluster;
import io.halcyon.cli.output.CommandConventions;
import io.halcyon.cli.output.Terminal;
import io.halcyon.cli.recovery.RecoverCommand;
import io.halcyon.cli.server.ConfigCommand;
import io.halcyon.cli.server.NodeCommand;
import io.halcyon.cli.server.RouterCommand;
import io.halcyon.cli.shell.ShellCommand;
import io.halcyon.cli.sql.SqlCommand;
import io.halcyon.cli.verify.VerifyCommand;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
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

  /// Returns the parser for a command line. It contains only the command named by the first
  /// argument, or all commands if none matches. Loading the options of all commands would take
  /// longer than running most of them.
  public static CommandLine line(Terminal terminal, String... arguments) {
    Map<String, Supplier<Object>> commands = commands(terminal);
    if (arguments.length > 0 && commands.containsKey(arguments[0])) {
      commands.keySet().retainAll(Set.of(arguments[0]));
    }
    CommandLine root = new CommandLine(new HalcyonCommand());
    commands.forEach((name, command) -> root.addSubcommand(name, command.get()));
    return CommandConventions.apply(root, terminal);
  }

  private static Map<String, Supplier<Object>> commands(Terminal terminal) {
    Map<String, Supplier<Object>> all = new LinkedHashMap<>();
    all.put("demo", () -> new DemoCommand(terminal));
    all.put("cluster", () -> ClusterCommand.line(terminal));
    all.put("kv", () -> kv(terminal));
    all.put("sql", () -> new SqlCommand(terminal));
    all.put("feed", () -> new FeedCommand(terminal));
    all.put("migrate", () -> MigrateCommand.line(terminal, TrialCluster::embedded));
    all.put("txn", () -> TxnGroupCommand.line(new KvContext(terminal, Clients.connecting())));
    all.put("admin", () -> AdminCommand.line(terminal));
    all.put("doctor", () -> new DoctorCommand(terminal));
    all.put("audit", () -> new AuditCommand(terminal));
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
    all.put("bench", () -> BenchCommand.line(TlsOptions::new, TlsOptions::open));
    all.put("version", () -> new VersionCommand(terminal));
    return all;
  }

  private static CommandLine kv(Terminal terminal) {
    CommandLine kv = new CommandLine(new KvCommand());
    KvCommand.commands(new KvContext(terminal, Clients.connecting())).forEach(kv::addSubcommand);
    return kv.addSubcommand(new ShellCommand(terminal));
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "name a command");
  }
}
