package io.halcyon.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Drives this machine's container engine through its CLI. Every resource is labelled with the run
/// that created it, so that it can be removed even if the run was killed.
///
/// Thread-safe.
final class ContainerEngine {
  private static final String LABEL = "halcyon.chaos";

  /// A kind of engine resource, with the commands that list and remove it.
  private record ResourceKind(List<String> list, List<String> remove) {
    ResourceKind(String list, String remove) {
      this(List.of(list.split(" ")), List.of(remove.split(" ")));
    }
  }

  /// In the order in which they can be removed.
  private static final List<ResourceKind> KEPT =
      List.of(
          new ResourceKind("ps --all --format {{.Names}}", "rm --force --volumes"),
          new ResourceKind("volume ls --format {{.Name}}", "volume rm"),
          new ResourceKind("network ls --format {{.Name}}", "network rm"));

  private final String docker = Shell.find("docker").orElseThrow();

  /// A process id is meaningful only until the next reboot.
  private final String run = ProcessHandle.current().pid() + "@" + boot();

  /// Returns why no container engine is available, and the remedy; empty if one is.
  static Optional<String> obstacle() {
    Optional<String> missing =
        Shell.obstacle(
            "containers",
            Map.of("docker", "docker.io", "ip", "iproute2", "iptables-restore", "iptables"));
    if (missing.isPresent()) {
      return missing;
    }
    try {
      String machine = new ContainerEngine().run("info", "--format", "{{.Name}}");
      // Fault injection needs direct access to the engine's processes, directories and networks.
      return machine.equals(Shell.run("uname", "-n").strip())
          ? Optional.empty()
          : Optional.of("the container engine is on another machine, or a virtual one: " + machine);
    } catch (IllegalStateException e) {
      return Optional.of(
          "no container engine answers; on Debian deploy/docker/prepare-debian.sh starts one: "
              + e.getMessage());
    }
  }

  private static String boot() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Runs an engine command.
  ///
  /// @return the command's output
  /// @throws IllegalStateException with the output, if the command failed
  String run(String... arguments) {
    List<String> command = new ArrayList<>(List.of(docker));
    command.addAll(Arrays.asList(arguments));
    return Shell.run(command.toArray(String[]::new)).strip();
  }

  /// Returns the labels that mark a container as belonging to this run.
  Map<String, String> labels() {
    return Map.of(LABEL, run);
  }

  /// Returns the option that labels a new resource as belonging to this run.
  String label() {
    return "--label=" + LABEL + "=" + run;
  }

  /// Removes all resources of this run.
  void removeOwn() {
    remove(run::equals);
  }

  /// Removes the resources of runs whose process has exited.
  void removeAbandoned() {
    remove(other -> {
      int at = other.indexOf('@');
      return !other.substring(at + 1).equals(boot())
          || ProcessHandle.of(Long.parseLong(other.substring(0, at))).isEmpty();
    });
  }

  private void remove(Predicate<String> ofRun) {
    for (ResourceKind kind : KEPT) {
      List<String> list = new ArrayList<>(kind.list());
      list.add(list.removeLast() + " {{.Label \"" + LABEL + "\"}}");
      list.add("--filter=label=" + LABEL);
      List<String> remove = new ArrayList<>(kind.remove());
      for (String line : run(list.toArray(String[]::new)).lines().toList()) {
        int space = line.indexOf(' ');
        if (ofRun.test(line.substring(space + 1))) {
          remove.add(line.substring(0, space));
        }
      }
      if (remove.size() > kind.remove().size()) {
        run(remove.toArray(String[]::new));
      }
    }
  }
}
