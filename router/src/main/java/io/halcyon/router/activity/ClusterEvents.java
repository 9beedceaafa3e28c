package io.halcyon.router.activity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.RingChanges;
import io.halcyon.rpc.version.ClusterVersions;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Describes, as text events, how each cluster state that this router receives differs from the
/// previous one. Changes that are reverted between two states are missed. Thread-safe.
public final class ClusterEvents {
  private final RecentEvents<String> events;
  private final RouterPresence routers = new RouterPresence();

  @GuardedBy("this")
  private ClusterState last = ClusterState.getDefaultInstance();

  public ClusterEvents(PhysicalClock clock) {
    this.events = new RecentEvents<>(clock);
  }

  public RecentEvents<String> events() {
    return events;
  }

  /// Returns the arrivals and departures of routers, which the cluster state does not show.
  public RouterPresence routers() {
    return routers;
  }

  /// Records the changes in a new state. Ignores a state that is not newer than the previous one.
  public synchronized void onClusterState(ClusterState state) {
    ClusterState before = last;
    if (state.getVersion() <= before.getVersion()) {
      return;
    }
    last = state;
    if (before.getVersion() == 0) {
      events.add("this router has found its cluster");
      return;
    }
    Map<String, Fact> was = facts(before, state);
    Map<String, Fact> is = facts(state, before);
    was.forEach((subject, fact) -> {
      if (!is.containsKey(subject)) {
        events.add(fact.ended());
      }
    });
    is.forEach((subject, fact) -> {
      if (!fact.equals(was.get(subject))) {
        events.add(fact.began());
      }
    });
  }

  /// The event texts for a condition: `began` when it starts to hold, `ended` when its subject
  /// disappears.
  private record Fact(String began, String ended) {}

  /// Omits the shards that are unchanged in `other`; there may be thousands.
  private static Map<String, Fact> facts(ClusterState state, ClusterState other) {
    Map<String, Fact> facts = new LinkedHashMap<>();
    state.getNodesList().forEach(node -> add(facts, node));
    Set<ShardRecord> unchanged = new HashSet<>(other.getShardsList());
    state.getShardsList().stream()
        .filter(shard -> !unchanged.contains(shard))
        .forEach(shard -> add(facts, shard));
    if (state.hasRingChange()) {
      facts.put(
          "ring",
          new Fact(
              RingChanges.describe(state.getRingChange()),
              "data has stopped moving between shards"));
    }
    if (ClusterSettings.PAUSED.equals(state.getSettingsOrDefault(ClusterSettings.REBALANCE, ""))) {
      facts.put("paused", new Fact("rebalancing is paused", "rebalancing has resumed"));
    }
    facts.put("level", new Fact("the cluster version is " + ClusterVersions.of(state), ""));
    return facts;
  }

  private static void add(Map<String, Fact> facts, NodeRecord node) {
    String name = "n" + node.getId();
    if (node.getIncarnation() > 0) {
      facts.put(
          name,
          new Fact(
              name + " is " + node.getLiveness().name().toLowerCase(Locale.ROOT),
              name + " is gone"));
    }
    if (node.getDraining()) {
      facts.put(name + " drained", new Fact(name + " is drained", name + " may lead again"));
    }
    if (node.getDecommissioning()) {
      facts.put(
          name + " leaves",
          new Fact(name + " is being decommissioned", name + " may have replicas again"));
    }
    if (!node.getSlow().isEmpty()) {
      facts.put(
          name + " slow",
          new Fact(name + " is slow: " + node.getSlow(), name + " is no longer slow"));
    }
  }

  private static void add(Map<String, Fact> facts, ShardRecord shard) {
    String name = "s" + shard.getId();
    String hosts =
        shard.getReplicasList().stream()
            .map(ReplicaRecord::getNode)
            .sorted()
            .map(node -> "n" + node)
            .collect(Collectors.joining(", "));
    facts.put(name, new Fact(name + " is on " + hosts, name + " has ended"));
  }
}
