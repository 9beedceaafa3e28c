package io.halcyon.chaos.agent;

import java.lang.instrument.Instrumentation;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;

/// The Java agent in a server process. It runs before the server's `main`.
public final class ServerAgent {
  private ServerAgent() {}

  /// @param arguments the defects separated by `+`, a comma, and the machine's directory
  public static void premain(String arguments, Instrumentation instrumentation)
      throws ClassNotFoundException {
    int comma = arguments.indexOf(',');
    Set<InjectedDefect> defects = EnumSet.noneOf(InjectedDefect.class);
    for (String name : arguments.substring(0, comma).split("\\+", -1)) {
      InjectedDefect.named(name).ifPresent(defects::add);
    }
    new Patches(defects).apply(instrumentation);
    Path directory = Path.of(arguments.substring(comma + 1));
    Controls controls = Controls.open(directory.resolve("controls"));
    Hooks.begin(directory, controls, !defects.contains(InjectedDefect.FSYNC));
    Thread.ofPlatform().daemon().name("chaos-heap").start(new HeapFiller(controls));
    Thread.ofPlatform().daemon().name("chaos-tables").start(new UnreadableTables(controls));
    // A run that is killed cannot stop its servers. In a container there is no parent.
    ProcessHandle.current().parent().ifPresent(ServerAgent::exitWith);
  }

  private static void exitWith(ProcessHandle run) {
    var _ = run.onExit().thenRun(() -> Runtime.getRuntime().halt(1));
  }
}
