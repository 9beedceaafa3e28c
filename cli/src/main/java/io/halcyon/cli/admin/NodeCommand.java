package io.halcyon.cli.admin;

import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Takes nodes out of service, for a while or for good.
@Command(
    name = "node",
    header = "Takes nodes out of service, for a while or for good.",
    description = {
      "drain before you stop a node for a while: its leaders move away, its data stays.",
      "decommission before you remove one for good, also one that is lost: its data moves away."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon admin node drain n2",
      "  halcyon admin node undrain n2",
      "  halcyon admin node decommission n4",
      "  halcyon admin node recommission n4"
    })
final class NodeCommand implements Runnable {

  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  private NodeCommand() {}

  static CommandLine line(Terminal terminal) {
    CommandLine line = new CommandLine(new NodeCommand());
    line.addSubcommand(new Drain(terminal));
    line.addSubcommand(new Undrain(terminal));
    line.addSubcommand(new Decommission(terminal));
    line.addSubcommand(new Recommission(terminal));
    line.addSubcommand(new ShrinkCommand(terminal));
    line.addSubcommand(new KubernetesLabelsCommand(terminal));
    return line;
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "name what to do: drain, undrain, decommission, recommission, shrink");
  }

  private static Row row(long node, String state) {
    return Row.of("node", "n" + node).with("state", state);
  }

  @Command(
      name = "drain",
      header = "Moves the leaders away from a node, and keeps them away.",
      description = "Do so before you stop it: clients notice nothing then.")
  static final class Drain implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    @Parameters(paramLabel = "NODE", description = "For instance n2.")
    private String node = "";

    Drain(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      long id = options.number(node, 'n');
      try (var admin = options.connect()) {
        int moved = admin.drain(id);
        new Printer(terminal, options.format())
            .single(
                row(id, "draining").with("leadersMoved", moved),
                "n" + id + " is draining, leaders moved: " + moved);
        return 0;
      }
    }
  }

  @Command(name = "undrain", header = "Lets a node lead again.")
  static final class Undrain implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    @Parameters(paramLabel = "NODE", description = "For instance n2.")
    private String node = "";

    Undrain(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      long id = options.number(node, 'n');
      try (var admin = options.connect()) {
        admin.undrain(id);
        new Printer(terminal, options.format())
            .single(row(id, "serving"), "n" + id + " may lead again");
        return 0;
      }
    }
  }

  @Command(
      name = "decommission",
      header = "Moves all replicas of a node to others, so that it can be removed for good.",
      description = {
        "Waits until it holds nothing any more; interrupting the wait does not stop the move.",
        "Refused if too few other nodes are there. A node that is lost is decommissioned likewise:",
        "its replicas are made anew from the others."
      })
  static final class Decommission implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    @Parameters(paramLabel = "NODE", description = "For instance n4.")
    private String node = "";

    @Option(
        names = "--no-wait",
        description = "Only begin; `halcyon admin cluster` shows the rest.")
    private boolean noWait;

    @Mixin private final Emptying emptying = new Emptying();

    Decommission(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      long id = options.number(node, 'n');
      Printer printer = new Printer(terminal, options.format());
      try (var admin = options.connect()) {
        int before = admin.decommission(id);
        long left = noWait ? before : emptying.await(admin, Set.of(id), before, terminal);
        boolean done = left == 0;
        printer.single(
            row(id, done ? "decommissioned" : "decommissioning").with("replicasLeft", left),
            done
                ? "n" + id + " holds nothing any more: stop it, and delete its data"
                : "n" + id + " is being decommissioned, replicas left: " + left);
        return done || noWait ? 0 : 1;
      }
    }
  }

  @Command(
      name = "recommission",
      header = "Lets a node that was decommissioned have replicas again.")
  static final class Recommission implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    @Parameters(paramLabel = "NODE", description = "For instance n4.")
    private String node = "";

    Recommission(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      long id = options.number(node, 'n');
      try (var admin = options.connect()) {
        admin.recommission(id);
        new Printer(terminal, options.format())
            .single(row(id, "serving"), "n" + id + " may have replicas again");
        return 0;
      }
    }
  }
}
