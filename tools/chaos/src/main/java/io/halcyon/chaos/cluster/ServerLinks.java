package io.halcyon.chaos.cluster;

import io.halcyon.chaos.agent.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The faults that the servers of a run apply to their own connections: delays on every backend,
/// and partitions where there is no firewall. Each machine has its own copy of the file, because a
/// container sees no other directory.
///
/// Owned by the thread that drives the cluster.
final class ServerLinks implements Network {
  private static final Duration APPLY_TIMEOUT = Duration.ofMinutes(1);

  private final ClusterDriver cluster;
  private final Hosts hosts;
  private LinkFaults faults = LinkFaults.NONE;

  ServerLinks(ClusterDriver cluster, Hosts hosts) {
    this.cluster = cluster;
    this.hosts = hosts;
  }

  static LinkFile fileOf(Machine machine) {
    return new LinkFile(machine.directory().resolve("links"));
  }

  /// Call it before each start of a server.
  void starting(ServerId server) {
    try {
      fileOf(cluster.machine(server)).forget(server);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void setFaults(Disorder disorder) {
    if (!disorder.lossPercent().isEmpty() || !disorder.cutFromClients().isEmpty()) {
      throw new IllegalStateException("packet loss needs the backend containers or netns");
    }
    var _ = apply(new LinkFaults(disorder.cut(), faults.delays()));
  }

  /// See {@link ClusterDriver#delay}.
  Map<ServerId, Long> delay(Map<Link, LinkFaults.Delay> delays) {
    return apply(new LinkFaults(faults.cut(), delays));
  }

  private Map<ServerId, Long> apply(LinkFaults wanted) {
    faults = wanted;
    List<ServerId> servers = cluster.servers();
    Map<String, ServerId> owners = new HashMap<>();
    for (ServerId server : servers) {
      owners.put(hosts.address(server, Hosts.Listener.RPC), server);
      owners.put(hosts.address(server, Hosts.Listener.PEERS), server);
    }
    try {
      Map<ServerId, Long> versions = new HashMap<>();
      for (ServerId server : servers) {
        versions.put(server, fileOf(cluster.machine(server)).write(wanted, owners));
      }
      Map<ServerId, Long> delayed = new HashMap<>();
      for (Map.Entry<ServerId, Long> written : versions.entrySet()) {
        ServerId server = written.getKey();
        fileOf(cluster.machine(server))
            .awaitApplied(server, written.getValue(), () -> runs(server), APPLY_TIMEOUT)
            .ifPresent(count -> delayed.put(server, count));
      }
      return delayed;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Waiting for a server that is still starting would lengthen the fault by seconds.
  private boolean runs(ServerId server) {
    return cluster.state(server) == ClusterDriver.State.RUNNING
        && fileOf(cluster.machine(server)).isFollowedBy(server);
  }
}
