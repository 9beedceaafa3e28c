package io.halcyon.chaos.cluster;

import io.halcyon.rpc.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// All servers on the loopback address, each with ports of its own.
final class LoopbackHosts implements Hosts {
  private static final String HOST = "127.0.0.1";

  private record Key(ServerId server, Listener listener) {}

  private final Map<Key, Integer> ports = new HashMap<>();

  LoopbackHosts(List<ServerId> servers) {
    for (ServerId server : servers) {
      for (Listener listener : Listener.values()) {
        ports.put(new Key(server, listener), FreePorts.take());
      }
    }
    // A new cluster numbers its nodes in address order, so sorting the ports makes its node ids
    // match ours.
    List<ServerId> nodes = servers.stream().filter(ServerId::isNode).toList();
    List<Integer> sorted = nodes.stream().map(node -> port(node, Listener.RPC)).sorted().toList();
    for (int i = 0; i < nodes.size(); i++) {
      ports.put(new Key(nodes.get(i), Listener.RPC), sorted.get(i));
    }
  }

  @Override
  public String host(ServerId server) {
    return HOST;
  }

  @Override
  public int port(ServerId server, Listener listener) {
    Integer port = ports.get(new Key(server, listener));
    if (port == null) {
      throw new IllegalArgumentException("no such server: " + server);
    }
    return port;
  }

  @Override
  public ServerIncarnation.Starter prepare(
      ServerId server, ServerLaunch launch, List<String> arguments, List<Path> directories) {
    return ServerIncarnation.ofCommand(launch.command(arguments));
  }

  @Override
  public Optional<Network> network() {
    return Optional.empty();
  }

  @Override
  public void close() {}
}
