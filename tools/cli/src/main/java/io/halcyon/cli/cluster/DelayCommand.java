package io.halcyon.cli.cluster;

import io.halcyon.chaos.cluster.LinkFaults;
import io.halcyon.chaos.cluster.Network.Link;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.nemesis.Partition;
import io.halcyon.cli.output.Terminal;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "delay",
    header = "Adds latency between processes, until `heal`.",
    description = "It replaces an earlier delay of the same links. Clients are not delayed.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon cluster delay 50ms",
      "  halcyon cluster delay 200ms n3",
      "  halcyon cluster delay 0s"
    })
final class DelayCommand implements Callable<Integer> {
  private static final Duration ROUND_TRIP_MAX = Duration.ofMinutes(1);

  private final Terminal terminal;

  @Mixin private final DataOption data = new DataOption();

  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  @Parameters(
      index = "0",
      paramLabel = "TIME",
      description = "The time added to each round trip, at most 1m.")
  private Duration roundTrip = Duration.ZERO;

  @Parameters(
      index = "1..*",
      split = ",",
      paramLabel = "NAME",
      description = "Delay only the links of these processes; none: all.")
  private List<String> names = List.of();

  DelayCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (roundTrip.isNegative() || roundTrip.compareTo(ROUND_TRIP_MAX) > 0) {
      throw new ParameterException(spec.commandLine(), "the delay must be 0s to 1m");
    }
    try (var control = ClusterControl.existing(data.directory, terminal)) {
      List<ServerId> all = control.cluster().members().stream().map(Member::id).toList();
      List<ServerId> these =
          names.isEmpty() ? all : control.members(names).stream().map(Member::id).toList();
      Set<Link> links = Partition.between("", these, all).cut();
      var delay = new LinkFaults.Delay(roundTrip.dividedBy(2), Duration.ZERO);
      control.disturb(faults -> faults.delaying(links, delay), data.timeout);
      return 0;
    }
  }
}
