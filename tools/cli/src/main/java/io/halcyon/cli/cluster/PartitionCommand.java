package io.halcyon.cli.cluster;

import io.halcyon.chaos.cluster.Network.Link;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.nemesis.Partition;
import io.halcyon.cli.output.Terminal;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "partition",
    header = "Cuts processes off from the others, until `heal`.",
    description =
        "The named processes still reach each other, and clients reach every router. Partitions add up, survive a restart of the process, and need no privileges.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon cluster partition n1",
      "  halcyon cluster partition n1 r1",
      "  halcyon cluster partition n1 --from n2,n3",
      "  halcyon cluster partition n1 --from n2 --one-way"
    })
final class PartitionCommand implements Callable<Integer> {
  private final Terminal terminal;

  @Mixin private final DataOption data = new DataOption();

  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  @Parameters(arity = "1..*", split = ",", paramLabel = "NAME", description = "For instance n2 r1.")
  private List<String> names = List.of();

  @Option(
      names = "--from",
      split = ",",
      paramLabel = "NAME",
      description = "The other side, separated by commas (all other processes).")
  private List<String> from = List.of();

  @Option(names = "--one-way", description = "Block only what the named processes send.")
  private boolean oneWay;

  PartitionCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (var control = ClusterControl.existing(data.directory, terminal)) {
      List<ServerId> these = control.members(names).stream().map(Member::id).toList();
      List<ServerId> those =
          from.isEmpty()
              ? control.cluster().members().stream()
                  .map(Member::id)
                  .filter(id -> !these.contains(id))
                  .toList()
              : control.members(from).stream().map(Member::id).toList();
      if (those.isEmpty() || !Collections.disjoint(these, those)) {
        throw new ParameterException(
            spec.commandLine(),
            "a partition needs two sides without a common process: " + these + " and " + those);
      }
      if (Stream.concat(these.stream(), those.stream()).noneMatch(ServerId::isNode)) {
        throw new ParameterException(
            spec.commandLine(), "routers connect only to nodes, so one side needs a node");
      }
      Set<Link> cut =
          Partition.between("", these, those).cut().stream()
              .filter(link -> !oneWay || these.contains(link.from()))
              .collect(Collectors.toSet());
      control.disturb(faults -> faults.cutting(cut), data.timeout);
      return 0;
    }
  }
}
