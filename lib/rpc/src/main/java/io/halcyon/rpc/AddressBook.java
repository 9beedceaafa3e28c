package io.halcyon.rpc;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Where the nodes of a cluster have said that they are, by their host names.
///
/// A pod that is replaced keeps its name and gets another IP address, and name servers go on
/// telling the old one for half a minute. So a node tells its address when it registers, and
/// whoever has heard of that goes there first (docs/internals/clocks-and-leases.md#addresses).
///
/// Thread-safe.
public final class AddressBook {
  private final Map<String, InetAddress> fixed;
  private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();
  private volatile Map<String, InetAddress> told;

  private record Watcher(String host, Runnable moved) {}

  /// @param fixed what this process knows better than any state: where it is itself
  public AddressBook(Map<String, InetAddress> fixed) {
    this.fixed = Map.copyOf(fixed);
    this.told = this.fixed;
  }

  /// Takes the addresses of a newer state in.
  public synchronized void learn(ClusterState state) {
    Map<String, InetAddress> before = told;
    Map<String, InetAddress> after = new HashMap<>();
    // A name or an address may have passed from a node that is down to one that is there.
    state.getNodesList().stream()
        .sorted(Comparator.comparing(node -> node.getLiveness() != NodeRecord.Liveness.DOWN))
        .forEach(node -> note(node, after));
    after.values().removeAll(fixed.values());
    after.putAll(fixed);
    told = Map.copyOf(after);
    for (Watcher watcher : watchers) {
      if (!Objects.equals(before.get(watcher.host()), after.get(watcher.host()))) {
        watcher.moved().run();
      }
    }
  }

  private static void note(NodeRecord node, Map<String, InetAddress> addresses) {
    String address = node.getRpcAddress();
    String host =
        HostPort.canonicalHost(address.substring(0, Math.max(0, address.lastIndexOf(':'))));
    InetAddress ip = parse(node.getIp());
    addresses.remove(host);
    if (ip != null) {
      addresses.values().remove(ip);
      addresses.put(host, ip);
    }
  }

  /// Returns the address that a text spells, or null; nothing is looked up.
  public static @Nullable InetAddress parse(String ip) {
    return NetUtil.createInetAddressFromIpAddressString(ip);
  }

  /// Returns where the node of a host name has said that it is; null if none has.
  public @Nullable InetAddress told(String host) {
    return told.get(host);
  }

  /// Returns all places to try, the likeliest first: what a node has told may be out of date, too,
  /// when all have moved at once and nobody could register. Blocks on the name server.
  ///
  /// @throws UnknownHostException if there is none
  List<InetAddress> lookUp(String host) throws UnknownHostException {
    Map<String, InetAddress> known = told;
    InetAddress own = known.get(host);
    if (own == null) {
      return List.of(InetAddress.getAllByName(host));
    }
    List<InetAddress> places = new ArrayList<>(List.of(own));
    try {
      // gRPC would stay with another node that has been given the old address.
      List.of(InetAddress.getAllByName(host)).stream()
          .filter(each -> !known.containsValue(each))
          .forEach(places::add);
    } catch (UnknownHostException ignored) {
      // The name of a new pod is not known at once.
    }
    return places;
  }

  /// Calls `moved` whenever a host's node has told another address; it must not block.
  ///
  /// @return ends that
  Runnable watch(String host, Runnable moved) {
    Watcher watcher = new Watcher(host, moved);
    watchers.add(watcher);
    return () -> watchers.remove(watcher);
  }
}
