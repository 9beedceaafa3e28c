package io.halcyon.cli.server;

import io.halcyon.chaos.cluster.LinkFollower;
import io.halcyon.cli.output.Logs;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.config.Configured;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.router.Router;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Unmatched;

/// The router process.
@Command(
    name = "router",
    header = "Runs a router: the stateless server process that clients connect to.",
    description = {
      "Settings are layered: defaults, then the YAML file, then environment variables, then flags;",
      "`halcyon config router` shows them all. On SIGTERM the router finishes in-flight"
          + " requests, then exits with code 0."
    },
    customSynopsis =
        "halcyon router [--config=FILE] [--log=text|json] [--default-isolation=LEVEL] [--router.KEY=VALUE...]",
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon router --router.contacts=a:7410,b:7410 --router.listen.host=0.0.0.0",
      "  HALCYON_ROUTER_CONTACTS=a:7410,b:7410 halcyon router --log=json"
    })
public final class RouterCommand implements Callable<Integer> {
  private final Terminal terminal;

  @Mixin private final ConfigOptions configuration = new ConfigOptions();
  @Unmatched private List<String> flags = new ArrayList<>();
  @Mixin private final LogOption logs = new LogOption();
  @Mixin private final IsolationOption isolation = new IsolationOption();

  public RouterCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    Configured<ServerConfig> config =
        configuration.load(Set.of(ServerRole.ROUTER), System.getenv(), isolation.after(flags));
    terminal.flush();
    Logs.forServer(logs.json());
    ServerProcess.logBuild();
    ServerProcess.logUncaught();
    ServerProcess.shortenDnsCache();
    ServerProcess.disableLeakDetection();
    ServerProcess.logSettings(config, "router");
    Router router =
        Router.start(
                config.value().router(), SystemClock.INSTANCE, LinkFollower.socketsOfThisProcess())
            .startWarmUp();
    return ServerProcess.serve(
        new CompletableFuture<>(),
        BoundedShutdown.after(config.value().router().closeGrace(), router::close));
  }
}
