package io.halcyon.cli.recovery;

import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.recovery.RecoveryPlan;
import io.halcyon.node.recovery.StoppedNode;
import io.halcyon.node.recovery.SurvivorReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The last-resort recovery commands for shards that have lost their quorum.
@Command(
    name = "recover",
    header = "Recovers a cluster in which a shard has permanently lost its quorum.",
    description = {
      "Acknowledged writes may be lost and transactions may be partially applied. "
          + "Prefer restarting a lost node if its disk can be recovered, or restoring a "
          + "recent backup.",
      "Stop all surviving nodes, copy their data directories, inspect each node, apply "
          + "all reports on each node, then start them. See docs/operate/disaster-recovery.md."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon recover inspect --data /data > n1.report",
      "  halcyon recover plan n1.report n4.report",
      "  halcyon recover apply --data /data --lost n2,n3 n1.report n4.report",
      "  halcyon recover cut --data /data"
    })
public final class RecoverCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  private RecoverCommand() {}

  /// Returns the command with its sub-commands.
  public static CommandLine line(Terminal terminal) {
    return new CommandLine(new RecoverCommand())
        .addSubcommand(new Inspect(terminal))
        .addSubcommand(new Plan(terminal))
        .addSubcommand(new Apply(terminal))
        .addSubcommand(new CutCommand(terminal));
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "name what to do: inspect, plan, apply, cut");
  }

  static String names(List<?> ids) {
    return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  static final class Data {
    @Option(
        names = "--data",
        required = true,
        paramLabel = "DIR",
        description = "The data directory of a stopped node.")
    Path directory = Path.of("");
  }

  static final class Reports {
    @Parameters(
        arity = "1..*",
        paramLabel = "REPORT",
        description = "The reports of all surviving nodes.")
    private List<Path> files = new ArrayList<>();

    @Option(
        names = {"-o", "--output"},
        paramLabel = "FORMAT",
        description = "table or json (table).")
    private OutputFormat format = OutputFormat.TABLE;

    RecoveryPlan plan() throws IOException {
      List<SurvivorReport> survivors = new ArrayList<>();
      for (Path file : files) {
        survivors.add(SurvivorReport.read(file));
      }
      return RecoveryPlan.of(survivors);
    }
  }

  @Command(name = "inspect", header = "Prints the report of a stopped node. Changes no data.")
  static final class Inspect implements Callable<Integer> {
    @Mixin private final Data data = new Data();
    private final Terminal terminal;

    Inspect(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
      try (StoppedNode node = StoppedNode.open(data.directory)) {
        terminal
            .out()
            .println(
                node.inspect(damage -> terminal.err().println("left out: " + damage.message()))
                    .text());
        return 0;
      }
    }
  }

  @Command(name = "plan", header = "Shows the recovery plan for each shard. Changes nothing.")
  static final class Plan implements Callable<Integer> {
    @Mixin private final Reports reports = new Reports();
    private final Terminal terminal;

    Plan(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
      RecoveryPlan plan = reports.plan();
      List<Row> shards = plan.shards().stream().map(Plan::row).toList();
      Printer printer = new Printer(terminal, reports.format);
      if (!printer.isJson()) {
        printer.rows(shards);
      }
      printer.single(
          Row.of("lost", plan.lost()).with("shards", shards),
          ("%nLost: %s. Their disks must never be used again: together they would be a "
                  + "second cluster.%nTo continue, run on each surviving node: halcyon recover apply "
                  + "--data DIR --lost=%<s REPORT...")
              .formatted(names(plan.lost())));
      if (plan.state().hasRingChange()) {
        terminal
            .err()
            .println(
                "warning: keys were moving between shards; any of these may be lost or out of date afterwards. Prefer a backup.");
      }
      return 0;
    }

    private static Row row(RecoveryPlan.ShardPlan shardPlan) {
      return Row.of("shard", shardPlan.best().shard())
          .with("voters", shardPlan.best().voters())
          .with("left", shardPlan.left())
          .with("from", shardPlan.forced() ? shardPlan.best().node() : null)
          .with("entry", shardPlan.best().index())
          .with("writes", shardPlan.majority() ? "all kept" : "the last may be lost");
    }
  }

  @Command(
      name = "apply",
      header = "Applies the recovery plan to a stopped node. Cannot be undone.")
  static final class Apply implements Callable<Integer> {
    @Mixin private final Data data = new Data();
    @Mixin private final Reports reports = new Reports();
    private final Terminal terminal;

    @Option(
        names = "--lost",
        required = true,
        paramLabel = "NODES",
        description = "The permanently lost nodes, as listed by `plan`.")
    private String lost = "";

    Apply(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
      RecoveryPlan plan = reports.plan();
      if (!set(lost).equals(set(names(plan.lost())))) {
        throw new HalcyonException(
            new Failure.Invalid(
                "the nodes without a report are "
                    + plan.lost()
                    + ": pass exactly these to --lost, or add the reports of the surviving nodes"));
      }
      try (StoppedNode node = StoppedNode.open(data.directory)) {
        List<ShardId> own = node.apply(plan);
        new Printer(terminal, reports.format)
            .single(
                Row.of("shards", own),
                ("Shards recovered from this node alone: %s.%nAfter applying the plan on all "
                        + "surviving nodes, start them and add nodes to replace the lost ones.")
                    .formatted(own.isEmpty() ? "none" : names(own)));
        return 0;
      }
    }

    private static Set<String> set(String names) {
      return Set.copyOf(List.of(names.split(",")));
    }
  }
}
