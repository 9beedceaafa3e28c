package io.halcyon.cli.shell;

import io.halcyon.cli.connection.ConnectionOptions;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.HalcyonClient;
import io.halcyon.rpc.Endpoints;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Opens the shell on a running cluster.
@Command(
    name = "shell",
    header = "Opens an interactive shell for key-value commands and SQL.",
    description =
        "If standard input is not a terminal, runs the commands and statements read from it.",
    footerHeading = "%nExamples:%n",
    footer = {"  halcyon kv shell", "  echo 'scan country/A' | halcyon kv shell"})
public final class ShellCommand implements Callable<Integer> {
  private final Terminal terminal;

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();

  public ShellCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    Endpoints routers = connection.routers();
    try (var client = HalcyonClient.builder().routers(routers).build()) {
      return new Shell(terminal, client, routers, connection.user()).run();
    }
  }
}
