package io.halcyon.cli.cluster;

import io.halcyon.cli.output.Terminal;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "heal",
    header = "Ends all partitions, delays and pauses.",
    description = "It does not start stopped processes; `halcyon cluster start` does.")
final class HealCommand implements Callable<Integer> {
  private final Terminal terminal;

  @Mixin private final DataOption data = new DataOption();

  HealCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (var control = ClusterControl.existing(data.directory, terminal)) {
      control.setPaused(
          control.cluster().members().stream().filter(MemberProcess::isPaused).toList(), false);
      control.heal(data.timeout);
      return 0;
    }
  }
}
