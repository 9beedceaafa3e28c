package io.halcyon.chaos.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Disturbs the network between hosts with inbound firewall rules on each host. So each direction
/// is controlled separately, and anything but a server counts as a client.
///
/// Owned by the thread that drives the cluster.
final class Firewalls implements Network {
  private final Map<ServerId, String> addresses;
  private final Function<ServerId, Optional<List<String>>> entry;
  private final String restore = Shell.find("iptables-restore").orElseThrow();
  private final Map<ServerId, List<String>> inPlace = new HashMap<>();
  private Disorder disorder = Disorder.NONE;

  /// @param entry the command prefix that runs a command in a host's network namespace; empty while
  ///   the host has none
  Firewalls(Map<ServerId, String> addresses, Function<ServerId, Optional<List<String>>> entry) {
    this.addresses = addresses;
    this.entry = entry;
  }

  /// Checks that firewall rules can be installed with this command prefix.
  ///
  /// @throws IllegalStateException if not
  static void probe(List<String> entry) {
    put(List.of(), entry, Shell.find("iptables-restore").orElseThrow());
  }

  @Override
  public void setFaults(Disorder wanted) {
    disorder = wanted;
    addresses.keySet().forEach(this::apply);
  }

  @Override
  public boolean losesPackets() {
    return true;
  }

  /// Installs the current rules in a host's new network namespace, which has none.
  void renewed(ServerId server) {
    inPlace.remove(server);
    apply(server);
  }

  private void apply(ServerId server) {
    List<String> wanted = rules(server);
    if (!wanted.equals(inPlace.getOrDefault(server, List.of()))) {
      entry
          .apply(server)
          .ifPresent(way -> {
            put(wanted, way, restore);
            inPlace.put(server, wanted);
          });
    }
  }

  private List<String> rules(ServerId server) {
    List<String> rules = new ArrayList<>();
    addresses.forEach((other, address) -> {
      if (disorder.cut().contains(new Link(other, server))) {
        rules.add("-A INPUT -s " + address + " -j DROP");
      } else if (disorder.lossPercent().containsKey(server) && !other.equals(server)) {
        rules.add(
            "-A INPUT -s %s -m statistic --mode random --probability 0.%02d -j DROP"
                .formatted(address, disorder.lossPercent().get(server)));
      }
    });
    if (disorder.cutFromClients().contains(server)) {
      // Without acknowledgements the other direction stops too.
      addresses.values().forEach(address -> rules.add("-A INPUT -s " + address + " -j ACCEPT"));
      for (Hosts.Listener listener : List.of(Hosts.Listener.RPC, Hosts.Listener.POSTGRES)) {
        rules.add("-A INPUT -p tcp --dport " + Subnet.port(server, listener) + " -j DROP");
      }
    }
    return rules;
  }

  private static void put(List<String> rules, List<String> entry, String restore) {
    List<String> command = new ArrayList<>(entry);
    command.addAll(List.of(restore, "-w"));
    Shell.feed(table(rules), command.toArray(String[]::new));
  }

  private static String table(List<String> rules) {
    return "*filter\n:INPUT ACCEPT [0:0]\n"
        + String.join("\n", rules)
        + (rules.isEmpty() ? "" : "\n")
        + "COMMIT\n";
  }
}
