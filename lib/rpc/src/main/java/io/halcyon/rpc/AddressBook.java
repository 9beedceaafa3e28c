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

/// Maps the host names of a cluster's nodes to the IP addresses that they have advertised.
///
/// A replaced pod keeps its name but gets a new IP address, and DNS keeps returning the old one for
/// half a minute. A node therefore advertises its address when it registers, and other processes
/// try that address first (docs/internals/clocks-and-leases.md#addresses).
///
/// Thread-safe.
public final class AddressBook {
  private final Map<String, InetAddress> fixed;
  private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();
  private volatile Map<String, InetAddress> advertised;

  private record Watcher(String host, Runnable moved) {}

  /// @param fixed this process's own addresses, which override the cluster state
  public AddressBook(Map<String, InetAddress> fixed) {
    this.fixed = Map.copyOf(fixed);
    this.advertised = this.fixed;
  }

  /// Updates the addresses from a newer cluster state.
  public synchronized void update(ClusterState state) {
    Map<String, InetAddress> before = advertised;
    Map<String, InetAddress> after = new HashMap<>();
    // A name or an address may have passed from a down node to a live one.
    state.getNodesList().stream()
        .sorted(Comparator.comparing(node -> node.getLiveness() != NodeRecord.Liveness.DOWN))
        .forEach(node -> addAddress(node, after));
    after.values().removeAll(fixed.values());
    after.putAll(fixed);
    advertised = Map.copyOf(after);
    for (Watcher watcher : watchers) {
      if (!Objects.equals(before.get(watcher.host()), after.get(watcher.host()))) {
        watcher.moved().run();
      }
    }
  }

  private static void addAddress(NodeRecord node, Map<String, InetAddress> addresses) {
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

  /// Parses an IP address literal without a DNS lookup; returns null if the text is not one.
  public static @Nullable InetAddress parse(String ip) {
    return NetUtil.createInetAddressFromIpAddressString(ip);
  }

  /// Returns the address that a host's node has advertised; null if there is none.
  public @Nullable InetAddress advertised(String host) {
    return advertised.get(host);
  }

  /// Returns all addresses to try, the most likely first. An advertised address may be stale too,
  /// if all nodes moved at once and none could register. Blocks on DNS.
  ///
  /// @throws UnknownHostException if there is no address
  List<InetAddress> lookUp(String host) throws UnknownHostException {
    Map<String, InetAddress> known = advertised;
    InetAddress own = known.get(host);
    if (own == null) {
      return List.of(InetAddress.getAllByName(host));
    }
    List<InetAddress> places = new ArrayList<>(List.of(own));
    try {
      // gRPC would stay connected to another node that has taken over the old address.
      List.of(InetAddress.getAllByName(host)).stream()
          .filter(each -> !known.containsValue(each))
          .forEach(places::add);
    } catch (UnknownHostException ignored) {
      // The DNS record of a new pod may not exist yet.
    }
    return places;
  }

  /// Calls `moved`, which must not block, whenever a host's node advertises another address.
  ///
  /// @return an action that cancels the watch
  Runnable watch(String host, Runnable moved) {
    Watcher watcher = new Watcher(host, moved);
    watchers.add(watcher);
    return () -> watchers.remove(watcher);
  }
}
