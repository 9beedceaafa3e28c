package io.halcyon.chaos.cluster;

import io.halcyon.chaos.agent.Machine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Starts servers through the `halcyon` script of any build, so that they run with that build's JVM
/// defaults. They run without the fault-injection agent: a {@link Machine} has no effect on them.
///
/// @param jvmFlags for every process; the script splits them at spaces
/// @param serverFlags further JVM flags for each server
public record ScriptLaunch(
    Path script, List<String> jvmFlags, Function<ServerId, List<String>> serverFlags)
    implements ServerLaunch {
  public ScriptLaunch {
    jvmFlags = List.copyOf(jvmFlags);
  }

  @Override
  public ScriptLaunch forServer(ServerId server, Machine machine) {
    List<String> flags = new ArrayList<>(jvmFlags);
    flags.addAll(serverFlags.apply(server));
    return new ScriptLaunch(script, flags, _ -> List.of());
  }

  @Override
  public List<String> command(List<String> arguments) {
    List<String> command =
        new ArrayList<>(
            List.of("env", "HALCYON_JAVA_OPTS=" + String.join(" ", jvmFlags), script.toString()));
    command.addAll(arguments);
    return command;
  }

  @Override
  public String flagsElsewhere() {
    return String.join(" ", jvmFlags);
  }
}
