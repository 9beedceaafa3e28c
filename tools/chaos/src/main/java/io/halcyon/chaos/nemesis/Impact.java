package io.halcyon.chaos.nemesis;

import io.halcyon.chaos.cluster.Network.Link;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.Topology;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The shards and routers that a fault affects directly, derived from the topology just before it.
/// Any other stall during the fault shows a lack of isolation.
///
/// @param shards the shards whose leader is hit or cannot reach a quorum of healthy replicas, or
///   that had no leader
/// @param routers the routers that are hit, or cut off from the leader of an unaffected data shard
public record Impact(Set<Integer> shards, Set<ServerId> routers) {
  public Impact {
    shards = Set.copyOf(shards);
    routers = Set.copyOf(routers);
  }

  /// @param fault as {@link Nemesis#aim} returns it
  /// @param servers all of the cluster
  public static Impact of(Fault fault, Topology topology, List<ServerId> servers) {
    Collection<ServerId> victims = victims(fault, topology, servers);
    Set<Link> cut = cut(fault);
    Set<Integer> shards =
        topology.shards().stream()
            .filter(
                shard -> !keepsLeaderAndQuorum(shard, victims, cut) || isTransferred(shard, fault))
            .map(Topology.Shard::id)
            .collect(Collectors.toSet());
    List<ServerId> unaffectedLeaders =
        topology.dataShards().stream()
            .filter(shard -> !shards.contains(shard.id()))
            .flatMap(shard -> shard.leader().stream())
            .toList();
    Set<ServerId> routers =
        servers.stream()
            .filter(server -> !server.isNode())
            .filter(router ->
                victims.contains(router)
                    || unaffectedLeaders.stream()
                        .anyMatch(leader -> !connected(router, leader, cut)))
            .collect(Collectors.toSet());
    return new Impact(shards, routers);
  }

  /// Returns the routers that must go on committing for their clients during a partition: each
  /// shard has a replica that can lead it, and the router reaches every such replica, directly or
  /// through one node.
  ///
  /// @param fault as {@link Nemesis#aim} returns it
  public static Set<ServerId> serving(Fault fault, Topology topology, List<ServerId> servers) {
    Collection<ServerId> victims = victims(fault, topology, servers);
    Set<Link> cut = cut(fault);
    Set<ServerId> leaders = new HashSet<>();
    for (Topology.Shard shard : topology.shards()) {
      List<ServerId> electable =
          shard.replicas().stream().filter(node -> hasQuorum(node, shard, List.of(), cut)).toList();
      if (electable.isEmpty()) {
        return Set.of();
      }
      leaders.addAll(electable);
    }
    return servers.stream()
        .filter(server -> !server.isNode() && !victims.contains(server))
        .filter(router -> leaders.stream().allMatch(node -> reaches(router, node, servers, cut)))
        .collect(Collectors.toSet());
  }

  private static boolean reaches(
      ServerId router, ServerId node, List<ServerId> all, Set<Link> cut) {
    return all.stream()
        .anyMatch(via -> via.isNode() && connected(router, via, cut) && connected(via, node, cut));
  }

  private static boolean keepsLeaderAndQuorum(
      Topology.Shard shard, Collection<ServerId> victims, Set<Link> cut) {
    ServerId leader = shard.leader().orElse(null);
    return leader != null && !victims.contains(leader) && hasQuorum(leader, shard, victims, cut);
  }

  private static boolean hasQuorum(
      ServerId leader, Topology.Shard shard, Collection<ServerId> victims, Set<Link> cut) {
    long healthy =
        shard.replicas().stream()
            .filter(node -> !victims.contains(node) && connected(leader, node, cut))
            .count();
    return healthy > shard.replicas().size() / 2;
  }

  private static boolean connected(ServerId one, ServerId other, Set<Link> cut) {
    return !cut.contains(new Link(one, other)) && !cut.contains(new Link(other, one));
  }

  private static boolean isTransferred(Topology.Shard shard, Fault fault) {
    return fault instanceof Fault.Transfer(ServerId to)
        && shard.id() != Topology.SYSTEM_SHARD
        && shard.replicas().contains(to)
        && !shard.isLedBy(to);
  }

  private static Set<Link> cut(Fault fault) {
    return switch (fault) {
      case Fault.Cut f -> f.partition().cut();
      case Fault.ClockAndCut f -> f.partition().cut();
      case Fault.Flap f -> f.partition().cut();
      default -> Set.of();
    };
  }

  private static Collection<ServerId> victims(Fault fault, Topology topology, List<ServerId> all) {
    return switch (fault) {
      case Fault.Kill f -> List.of(f.server());
      case Fault.CutClients f -> List.of(f.router());
      case Fault.Wipe f -> List.of(f.server());
      case Fault.Clock f -> List.of(f.server());
      case Fault.ClockLeap f -> List.of(f.server());
      case Fault.Strobe f -> List.of(f.server());
      case Fault.SlowDisk f -> List.of(f.server());
      case Fault.FullDisk f -> List.of(f.server());
      case Fault.Memory f -> List.of(f.server());
      case Fault.Damage f -> List.of(f.server());
      case Fault.OlderDisk f -> List.of(f.server());
      case Fault.LogReadError f -> List.of(f.server());
      case Fault.Pause f -> List.of(f.server());
      case Fault.Restart f -> List.of(f.server());
      case Fault.DrainedRestart f -> List.of(f.server());
      case Fault.KillSome f -> f.servers();
      case Fault.PowerCut f -> f.servers();
      case Fault.TornTail f -> f.servers();
      case Fault.Roll f -> f.servers();

      case Fault.PauseAndKill f -> List.of(f.paused(), f.killed());
      case Fault.ClockAndCut f -> List.of(f.fast());
      case Fault.Loss f -> f.percent().keySet();
      case Fault.Delay f -> f.nodes();
      case Fault.SlowLinks f -> f.servers();
      case Fault.Starve f -> List.of(f.server());
      case Fault.KillJoining f -> List.of(f.server());
      case Fault.ReadError f ->
          topology.shards().get(f.choice() % topology.shards().size()).leader().stream().toList();
      // A late entry kills every router, and resharding moves keys of every shard.
      case Fault.KillAll _, Fault.LateEntry _, Fault.Reshard _ -> all;
      // Its victims are chosen only once the split has begun.
      case Fault.Split _ -> all;
      // Any shard may lose its leader, or be left with one replica on the killed node.
      case Fault.Replication _ -> all;
      // Leaders may have moved by the time of its kill.
      case Fault.Erase _ -> all;
      case Fault.Spread f -> victims(f.meanwhile(), topology, all);
      case Fault.Cut _, Fault.Flap _, Fault.Transfer _, Fault.Backup _ -> List.of();
      case Fault.KillLeader _,
          Fault.CutLeader _,
          Fault.CutLink _,
          Fault.CutAhead _,
          Fault.Silence _ ->
          throw new IllegalArgumentException("not aimed: " + fault);
    };
  }
}
