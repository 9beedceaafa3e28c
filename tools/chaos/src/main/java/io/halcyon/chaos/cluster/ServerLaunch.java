package io.halcyon.chaos.cluster;

import io.halcyon.chaos.agent.Machine;
import java.util.List;

/// How the process of a server is started.
public sealed interface ServerLaunch extends Commands permits JvmLaunch, ScriptLaunch {
  /// Returns the launch of one server.
  ///
  /// @param machine controls that server's fault-injection agent
  ServerLaunch forServer(ServerId server, Machine machine);

  /// Returns the command line that runs `halcyon` with these arguments.
  List<String> command(List<String> arguments);

  /// Returns the JVM flags for a container, as a value of `JDK_JAVA_OPTIONS`.
  String flagsElsewhere();

  @Override
  default String run(String routers, String... arguments) {
    ProcessBuilder builder = new ProcessBuilder(command(List.of(arguments)));
    // Commands that need no router would refuse an option for it.
    builder.environment().keySet().removeIf(name -> name.startsWith("HALCYON_"));
    builder.environment().put("HALCYON_ROUTER", routers);
    return Shell.run(builder, "", "halcyon " + String.join(" ", arguments));
  }
}
