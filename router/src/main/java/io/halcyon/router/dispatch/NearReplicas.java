package io.halcyon.router.dispatch;

import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.router.shardmap.ShardRoute;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Chooses the replica for a read that may be stale: the one whose node shares most labels with
/// this router. Thread-safe.
final class NearReplicas {
  private static final String REGION = "region";
  private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(5);

  private record Scores(long version, Map<Long, Long> byNode) {}

  private final Map<String, String> labels;
  private final Map<Long, Long> timedOutNanos = new ConcurrentHashMap<>();
  private volatile Scores scores = new Scores(-1, Map.of());

  NearReplicas(Map<String, String> labels) {
    this.labels = new HashMap<>(labels);
    // An empty value means unknown.
    this.labels.values().removeIf(String::isEmpty);
  }

  /// @param turn breaks ties between equally near replicas
  long choose(ShardMap map, ShardRoute route, int turn, long nowNanos) {
    Map<Long, Long> byNode = scoresOf(map);
    long nearest = route.candidate(turn);
    long best = -1;
    for (int i = 0; i < route.replicaCount(); i++) {
      long node = route.replica(turn + i);
      long score = byNode.getOrDefault(node, 0L);
      if (score > best && !map.isDown(node) && !avoided(node, nowNanos)) {
        nearest = node;
        best = score;
      }
    }
    return nearest;
  }

  /// Avoids a node for a while, so that not every read waits for it.
  void timedOut(long node, long nowNanos) {
    timedOutNanos.put(node, nowNanos);
  }

  private boolean avoided(long node, long nowNanos) {
    Long since = timedOutNanos.get(node);
    return since != null && nowNanos - since < AVOIDED_NANOS;
  }

  private Map<Long, Long> scoresOf(ShardMap map) {
    Scores known = scores;
    if (known.version != map.version()) {
      Map<Long, Long> byNode = new HashMap<>();
      map.state()
          .getNodesList()
          .forEach(node -> byNode.put(node.getId(), score(node.getLabelsMap())));
      timedOutNanos.keySet().retainAll(byNode.keySet());
      known = new Scores(map.version(), byNode);
      scores = known;
    }
    return known.byNode;
  }

  /// Zones of different regions may have the same name.
  private long score(Map<String, String> ofNode) {
    String region = labels.get(REGION);
    return region != null && !region.equals(ofNode.get(REGION))
        ? 0
        : labels.entrySet().stream().filter(ofNode.entrySet()::contains).count();
  }
}
