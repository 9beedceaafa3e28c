package io.halcyon.node.stop;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.Peers;
import io.halcyon.proto.internal.v1.HelloResponse.StopPhase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Grants a request to stop this node once every shard keeps its quorum without it. The caller
/// repeats the request until it is granted, and the node serves as usual meanwhile.
///
/// Two nodes that share a quorum are never both granted while it matters: each publishes `STOPPING`
/// before it reads the other's phase, so at least one of them sees the other and keeps waiting.
///
/// Thread-safe; requests run one at a time and block while other nodes are queried.
public final class StopGuard {
  private static final Logger log = LoggerFactory.getLogger(StopGuard.class);

  /// How long waiting must have been futile before the stop is granted anyway. An election or a few
  /// timeouts must not look like a lost quorum.
  static final Duration FUTILE_AFTER = Duration.ofSeconds(15);

  /// A caller that neither repeats its request nor stops the node has given up.
  static final Duration PHASE_LIFETIME = Duration.ofSeconds(60);

  private static final int SHARDS_NAMED_MAX = 5;

  private record Published(StopPhase phase, long atNanos) {}

  /// @param reason why the node must wait
  /// @param futile whether no shard that needs this node has a quorum to keep
  private record Objection(String reason, boolean futile) {}

  private final Supplier<List<ShardQuorum>> shards;
  private final Function<Set<NodeId>, Map<NodeId, PeerReport>> survey;
  private final PhysicalClock clock;
  private volatile Published published = new Published(StopPhase.STOP_PHASE_UNSPECIFIED, 0);
  private volatile boolean shuttingDown;

  // Guarded by `this`.
  private OptionalLong futileSinceNanos = OptionalLong.empty();
  private String loggedReason = "";

  /// @param shards the shards in which this node has a working, voting replica
  /// @param executor for blocking calls to other nodes
  public StopGuard(
      Supplier<List<ShardQuorum>> shards,
      Peers peers,
      ClusterView view,
      Executor executor,
      PhysicalClock clock) {
    this(shards, new PeerSurvey(peers, view, executor)::query, clock);
  }

  StopGuard(
      Supplier<List<ShardQuorum>> shards,
      Function<Set<NodeId>, Map<NodeId, PeerReport>> survey,
      PhysicalClock clock) {
    this.shards = shards;
    this.survey = survey;
    this.clock = clock;
  }

  /// Returns the phase that is published to other nodes. Never blocks.
  public StopPhase phase() {
    if (shuttingDown) {
      return StopPhase.STOPPING;
    }
    Published last = published;
    return elapsed(last.atNanos(), PHASE_LIFETIME)
        ? StopPhase.STOP_PHASE_UNSPECIFIED
        : last.phase();
  }

  /// Publishes that this node is stopping, whether or not that was granted.
  public void shutdownBegan() {
    shuttingDown = true;
  }

  /// Returns why the node must not stop yet, or empty if it may stop now.
  public synchronized Optional<String> requestStop() {
    if (phase() == StopPhase.STOP_PHASE_UNSPECIFIED) {
      futileSinceNanos = OptionalLong.empty();
      loggedReason = "";
    }
    // Check first without publishing STOPPING, so that a node that must wait blocks no other node.
    Optional<Objection> objection =
        phase() == StopPhase.STOPPING ? Optional.empty() : checkAs(StopPhase.WAITING_TO_STOP);
    if (objection.isEmpty()) {
      objection = checkAs(StopPhase.STOPPING);
    }
    if (objection.isEmpty()) {
      log.atInfo().log("the node may stop");
      return Optional.empty();
    }
    String reason = objection.get().reason();
    if (hasLongBeenFutile(objection.get())) {
      publish(StopPhase.STOPPING);
      log.atWarn()
          .addKeyValue("reason", reason)
          .log("the node may stop, because waiting would keep no quorum");
      return Optional.empty();
    }
    publish(StopPhase.WAITING_TO_STOP);
    if (!reason.equals(loggedReason)) {
      loggedReason = reason;
      log.atWarn().addKeyValue("reason", reason).log("the node waits to stop, and keeps serving");
    }
    return Optional.of(reason);
  }

  private boolean hasLongBeenFutile(Objection objection) {
    if (!objection.futile()) {
      futileSinceNanos = OptionalLong.empty();
      return false;
    }
    long since = futileSinceNanos.orElseGet(clock::monotonicNanos);
    futileSinceNanos = OptionalLong.of(since);
    return elapsed(since, FUTILE_AFTER);
  }

  private Optional<Objection> checkAs(StopPhase phase) {
    publish(phase);
    List<ShardQuorum> own = shards.get();
    Map<NodeId, PeerReport> peers =
        survey.apply(
            own.stream().flatMap(shard -> shard.others().stream()).collect(Collectors.toSet()));
    Map<String, List<String>> shardsByRisk = new LinkedHashMap<>();
    boolean futile = true;
    for (ShardQuorum shard : own) {
      Optional<String> risk = shard.risk(peers);
      if (risk.isPresent()) {
        shardsByRisk
            .computeIfAbsent(risk.get(), _ -> new ArrayList<>())
            .add(shard.shard().toString());
        futile &= !shard.survivesWithThisNode(peers);
      }
    }
    if (shardsByRisk.isEmpty()) {
      return Optional.empty();
    }
    String reason =
        shardsByRisk.entrySet().stream()
            .map(each -> names(each.getValue()) + " would have no quorum: " + each.getKey())
            .collect(Collectors.joining("; "));
    return Optional.of(new Objection(reason, futile));
  }

  private static String names(List<String> shards) {
    int named = Math.min(shards.size(), SHARDS_NAMED_MAX);
    String rest = named < shards.size() ? " and " + (shards.size() - named) + " more" : "";
    return String.join(", ", shards.subList(0, named)) + rest;
  }

  private void publish(StopPhase phase) {
    published = new Published(phase, clock.monotonicNanos());
  }

  private boolean elapsed(long sinceNanos, Duration duration) {
    return clock.monotonicNanos() - sinceNanos >= duration.toNanos();
  }
}
