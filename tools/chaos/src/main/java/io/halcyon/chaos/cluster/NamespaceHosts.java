package io.halcyon.chaos.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs each server in its own network namespace. A bridge connects them, and has its own namespace
/// so that the machine's firewall does not interfere. The machine itself is attached at address
/// 254.
///
/// All names contain the id of this process. If a process exits without cleaning up, for example
/// because it was killed, the next run removes its namespaces.
final class NamespaceHosts implements Hosts {
  private static final String NAME = "halcyon-chaos-";
  private static final Pattern NAMED = Pattern.compile(NAME + "(\\d+)-\\S+");
  private static final String LINK = "eth0";
  private static final String BRIDGE = "bridge";
  private static final int SELF = 254;

  private final String ip;
  private final String run = NAME + ProcessHandle.current().pid() + "-";
  private final Subnet subnet;
  private final Firewalls firewalls;

  /// @throws IllegalStateException if network namespaces are unavailable: {@link #obstacle}
  NamespaceHosts(List<ServerId> servers) {
    obstacle()
        .ifPresent(reason -> {
          throw new IllegalStateException(reason);
        });
    ip = Shell.find("ip").orElseThrow();
    sweep();
    subnet = Subnet.free(servers);
    firewalls = new Firewalls(subnet.addresses(), server -> Optional.of(entry(server)));
    try {
      build();
    } catch (IllegalStateException e) {
      close();
      throw e;
    }
  }

  /// Returns why network namespaces are unavailable, and the remedy; empty if they are available.
  static Optional<String> obstacle() {
    Optional<String> missing =
        Shell.obstacle(
            "network namespaces", Map.of("ip", "iproute2", "iptables-restore", "iptables"));
    if (missing.isPresent()) {
      return missing;
    }
    String probe = NAME + ProcessHandle.current().pid() + "-probe";
    String ip = Shell.find("ip").orElseThrow();
    try {
      Shell.run(ip, "netns", "add", probe);
      try {
        Firewalls.probe(List.of(ip, "netns", "exec", probe));
      } finally {
        Shell.run(ip, "netns", "del", probe);
      }
      return Optional.empty();
    } catch (IllegalStateException e) {
      return Optional.of(
          "this machine does not allow network namespaces (in a container: --privileged): "
              + e.getMessage());
    }
  }

  /// Removes the namespaces of runs whose process has exited.
  private void sweep() {
    for (String line : Shell.run(ip, "netns", "list").lines().toList()) {
      String name = line.strip().split(" ", 2)[0];
      Matcher named = NAMED.matcher(name);
      if (named.matches() && ProcessHandle.of(Long.parseLong(named.group(1))).isEmpty()) {
        remove(name);
      }
    }
  }

  private void build() {
    String bridge = run + BRIDGE;
    Shell.run(ip, "netns", "add", bridge);
    Shell.run(ip, "-n", bridge, "link", "add", BRIDGE, "type", "bridge");
    Shell.run(ip, "-n", bridge, "link", "set", BRIDGE, "up");
    subnet
        .addresses()
        .forEach((server, address) -> {
          String space = space(server);
          Shell.run(ip, "netns", "add", space);
          String end = server.toString();
          Shell.run(
              ip, "link", "add", LINK, "netns", space, "type", "veth", "peer", "name", end, "netns",
              bridge);
          Shell.run(ip, "-n", bridge, "link", "set", end, "master", BRIDGE, "up");
          Shell.run(ip, "-n", space, "addr", "add", address + "/24", "dev", LINK);
          Shell.run(ip, "-n", space, "link", "set", LINK, "up");
          Shell.run(ip, "-n", space, "link", "set", "lo", "up");
        });
    String self = "hc" + ProcessHandle.current().pid();
    Shell.run(ip, "link", "add", self, "type", "veth", "peer", "name", "self", "netns", bridge);
    Shell.run(ip, "-n", bridge, "link", "set", "self", "master", BRIDGE, "up");
    Shell.run(ip, "addr", "add", subnet.start() + SELF + "/24", "dev", self);
    Shell.run(ip, "link", "set", self, "up");
  }

  private String space(ServerId server) {
    return run + server;
  }

  @Override
  public String host(ServerId server) {
    return subnet.address(server);
  }

  @Override
  public int port(ServerId server, Listener listener) {
    return Subnet.port(server, listener);
  }

  @Override
  public ServerIncarnation.Starter prepare(
      ServerId server, ServerLaunch launch, List<String> arguments, List<Path> directories) {
    List<String> command = new ArrayList<>(entry(server));
    // Linux shares CPU time by session. A starting server with one busy thread then gets as much as
    // a server with twenty, as if each had its own machine or container.
    command.add("setsid");
    command.addAll(launch.command(arguments));
    return ServerIncarnation.ofCommand(command);
  }

  private List<String> entry(ServerId server) {
    return List.of(ip, "netns", "exec", space(server));
  }

  @Override
  public Optional<Network> network() {
    return Optional.of(firewalls);
  }

  private void remove(String space) {
    for (String pid : Shell.run(ip, "netns", "pids", space).lines().toList()) {
      ProcessHandle.of(Long.parseLong(pid.strip())).ifPresent(ProcessHandle::destroyForcibly);
    }
    Shell.run(ip, "netns", "del", space);
  }

  @Override
  public void close() {
    for (String line : Shell.run(ip, "netns", "list").lines().toList()) {
      String name = line.strip().split(" ", 2)[0];
      if (name.startsWith(run)) {
        remove(name);
      }
    }
  }
}
