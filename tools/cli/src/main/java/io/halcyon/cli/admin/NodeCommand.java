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

/// Takes nodes out of service, temporarily or permanently.
@Command(
    name = "node",
    header = "Takes nodes out of service, temporarily or permanently.",
    description = {
      "Drain a node before a temporary stop: its leaders move away and its data stays.",
      "Decommission a node, live or dead, to remove it permanently: its replicas move " + "away."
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
      header = "Transfers all leadership away from a node until it is undrained.",
      description = "Drain a node before stopping it, so that clients are not interrupted.")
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

  @Command(name = "undrain", header = "Allows a drained node to lead shards again.")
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
      header = "Moves all replicas off a node, so that it can be removed permanently.",
      description = {
        "Waits until the node has no replicas; interrupting the wait does not stop the "
            + "move. Fails if too few other nodes remain. A dead node can be decommissioned "
            + "too: its replicas are rebuilt from the surviving ones."
      })
  static final class Decommission implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    @Parameters(paramLabel = "NODE", description = "For instance n4.")
    private String node = "";

    @Option(
        names = "--no-wait",
        description = "Return immediately; `halcyon admin cluster` shows the progress.")
    private boolean noWait;

    @Mixin private final DecommissionWaiter waiter = new DecommissionWaiter();

    Decommission(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      long id = options.number(node, 'n');
      Printer printer = new Printer(terminal, options.format());
      try (var admin = options.connect()) {
        int before = admin.decommission(id);
        long left = noWait ? before : waiter.await(admin, Set.of(id), before, terminal);
        boolean done = left == 0;
        printer.single(
            row(id, done ? "decommissioned" : "decommissioning").with("replicasLeft", left),
            done
                ? "n" + id + " has no replicas left: stop it, and delete its data"
                : "n" + id + " is being decommissioned, replicas left: " + left);
        return done || noWait ? 0 : 1;
      }
    }
  }

  @Command(name = "recommission", header = "Allows a decommissioned node to hold replicas again.")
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
