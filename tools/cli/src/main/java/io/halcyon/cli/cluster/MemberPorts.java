package io.halcyon.cli.cluster;

import io.halcyon.rpc.FreePorts;
import io.halcyon.testkit.ClusterPorts;
import java.util.HashSet;
import java.util.Set;

/// Chooses the ports of new members: the default ports, or free ones where the defaults are in use.
///
/// Not thread-safe.
final class MemberPorts {
  private static final int ROUTER = 7400;
  private static final int ROUTER_HTTP = 7480;
  private static final int ROUTER_POSTGRES = 7432;
  private static final int OTHER_ROUTERS_HTTP = 7470;

  private final Set<Integer> used = new HashSet<>();

  MemberPorts(ClusterManifest cluster) {
    for (Member member : cluster.members()) {
      used.add(member.port());
      used.add(member.peerPort());
      used.add(member.httpPort());
    }
  }

  /// @param number counted from 1
  Member node(int number) {
    ClusterPorts.OfNode usual = ClusterPorts.usual(number - 1);
    return new Member(
        "n" + number, take(usual.rpc()), take(usual.peer()), take(usual.http()), 0, 0);
  }

  /// @param number counted from 1
  Member router(int number) {
    int http = number == 1 ? ROUTER_HTTP : OTHER_ROUTERS_HTTP + number - 1;
    int postgres = ROUTER_POSTGRES + number - 1;
    return new Member("r" + number, take(ROUTER + number - 1), take(postgres), take(http), 0, 0);
  }

  private int take(int usual) {
    int port = usual;
    // The ports of stopped members appear free, but are reserved.
    for (int tries = 0; !claim(port); tries++) {
      if (tries > used.size()) {
        throw new IllegalStateException("no free port");
      }
      port = FreePorts.take();
    }
    return port;
  }

  private boolean claim(int port) {
    return !used.contains(port) && FreePorts.isFree(port) && used.add(port);
  }
}
