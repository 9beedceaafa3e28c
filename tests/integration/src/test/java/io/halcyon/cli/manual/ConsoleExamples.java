package io.halcyon.cli.manual;

import io.halcyon.cli.Run;
import io.halcyon.testkit.EmbeddedCluster;
import java.util.ArrayList;
import java.util.List;

/// Runs the `halcyon` commands of a page's `console` blocks against the test's cluster.
final class ConsoleExamples {
  private final EmbeddedCluster cluster;

  ConsoleExamples(EmbeddedCluster cluster) {
    this.cluster = cluster;
  }

  /// Returns the commands that failed. One without a `--router` flag, such as a server, is among
  /// them, and so is one that names its own routers.
  List<String> run(Page page) {
    List<String> problems = new ArrayList<>();
    for (Page.Block block : page.blocks("console")) {
      for (ShellCommand command : ShellCommand.in(block)) {
        List<String> arguments = new ArrayList<>(command.arguments());
        if (arguments.stream().anyMatch(word -> word.startsWith("--router"))) {
          problems.add(page.at(command.line(), "names its own routers: move it to an sh block"));
          continue;
        }
        int end = arguments.contains("--") ? arguments.indexOf("--") : arguments.size();
        arguments.add(end, "--router=" + cluster.routerAddress());
        Run run = Run.halcyon(arguments);
        if (run.code() != 0) {
          String problem = "exit code %d\n%s\n%s".formatted(run.code(), run.out(), run.err());
          problems.add(page.at(command.line(), problem));
        }
      }
    }
    return problems;
  }
}
