package io.halcyon.cli.admin;

import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.node.placement.Placement;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.rpc.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Decommissions nodes by address, because an orchestrator does not know node IDs.
@Command(
    name = "shrink",
    header =
        "Decommissions all nodes except those at the given addresses, and waits until "
            + "they have no replicas.",
    description =
        "Fails without changes if too few active nodes would remain. Does nothing if all "
            + "nodes are kept. The Helm chart runs it before scaling down.",
    footerHeading = "%nExamples:%n",
    footer = "  halcyon admin node shrink --keep a:7410,b:7410,c:7410")
final class ShrinkCommand implements Callable<Integer> {
  @Mixin private final AdminOptions options = new AdminOptions();
  @Mixin private final DecommissionWaiter waiter = new DecommissionWaiter();
  private final Terminal terminal;

  @Option(
      names = "--keep",
      required = true,
      split = ",",
      paramLabel = "ADDRESS",
      description = "The nodes to keep, as in the RPC column of `halcyon admin cluster`.")
  private List<String> keep = new ArrayList<>();

  @Option(
      names = "--among",
      paramLabel = "SUFFIX",
      description = "Considers only nodes whose address ends so, for instance .east.example:7410.")
  private String among = "";

  ShrinkCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  static Set<Long> leaving(ClusterState state, String among, List<String> keep) {
    List<NodeRecord> considered =
        state.getNodesList().stream().filter(node -> node.getRpcAddress().endsWith(among)).toList();
    if (considered.isEmpty()) {
      throw new HalcyonException(
          new Failure.Invalid("--among: no node has an address that ends with " + among));
    }
    List<HostPort> kept = keep.stream().map(HostPort::parse).toList();
    return considered.stream()
        .filter(node -> !kept.contains(HostPort.parse(node.getRpcAddress())))
        .map(NodeRecord::getId)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public Integer call() {
    try (var admin = options.connect()) {
      ClusterState state = admin.cluster().getState();
      if (state.getNodesCount() == 0) {
        throw new HalcyonException(
            new Failure.Unavailable("the router has not received the cluster state yet"));
      }
      Set<Long> leaving = leaving(state, among, keep);
      List<String> names = leaving.stream().map(id -> "n" + id).toList();
      Placement.refusal(state, leaving)
          .ifPresent(why -> {
            throw new HalcyonException(
                new Failure.Invalid(names + " cannot be decommissioned: " + why));
          });
      long held = 0;
      for (long node : leaving) {
        held += admin.decommission(node);
      }
      long left =
          waiter.await(
              admin,
              leaving,
              Math.max(held, DecommissionWaiter.replicas(state, leaving)),
              terminal);
      new Printer(terminal, options.format())
          .single(
              Row.of("nodes", names).with("replicasLeft", left),
              leaving.isEmpty()
                  ? "all nodes stay"
                  : "replicas left on " + String.join(", ", names) + ": " + left);
      return left == 0 ? 0 : 1;
    }
  }
}
