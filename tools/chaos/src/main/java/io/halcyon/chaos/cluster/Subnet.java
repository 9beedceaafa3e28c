package io.halcyon.chaos.cluster;

import io.halcyon.core.runtime.Randomness;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// An unused subnet of this machine, with an address and ports for each server.
///
/// @param start the prefix of every address in it, such as `10.99.7.`
record Subnet(String start, Map<ServerId, String> addresses) {
  private static final int NODE_FROM = 10;
  private static final int ROUTER_FROM = 100;
  private static final int SERVERS_MAX = 80;
  private static final int ATTEMPTS = 100;

  /// Keeps the order of the servers.
  Subnet {
    addresses = Collections.unmodifiableMap(new LinkedHashMap<>(addresses));
  }

  /// @throws IllegalStateException if all networks are taken
  static Subnet free(List<ServerId> servers) {
    String start = freeStart();
    Map<ServerId, String> addresses = new LinkedHashMap<>();
    for (ServerId server : servers) {
      if (server.number() > SERVERS_MAX) {
        throw new IllegalArgumentException("at most " + SERVERS_MAX + " of a kind: " + server);
      }
      int last = (server.isNode() ? NODE_FROM : ROUTER_FROM) + server.number();
      addresses.put(server, start + last);
    }
    return new Subnet(start, addresses);
  }

  private static String freeStart() {
    String ip = Shell.find("ip").orElseThrow();
    String taken = Shell.run(ip, "-4", "-o", "addr") + Shell.run(ip, "-4", "route");
    RandomGenerator random = Randomness.unseeded();
    for (int i = 0; i < ATTEMPTS; i++) {
      String candidate = "10." + random.nextInt(64, 240) + "." + random.nextInt(256) + ".";
      if (!taken.contains(candidate.substring(0, candidate.indexOf('.', 3) + 1))) {
        return candidate;
      }
    }
    throw new IllegalStateException("no free network among 10.64.0.0 to 10.239.255.0");
  }

  String address(ServerId server) {
    String address = addresses.get(server);
    if (address == null) {
      throw new IllegalArgumentException("no such server: " + server);
    }
    return address;
  }

  /// Returns the port that a server listens on. Each has its own address, so all use the default
  /// ports.
  static int port(ServerId server, Hosts.Listener listener) {
    return switch (listener) {
      case RPC -> server.isNode() ? 7410 : 7400;
      case PEERS -> 7411;
      case POSTGRES -> 7432;
      case HTTP -> server.isNode() ? 7481 : 7480;
    };
  }
}
