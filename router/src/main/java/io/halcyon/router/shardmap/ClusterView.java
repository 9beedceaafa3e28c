package io.halcyon.router.shardmap;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.rpc.version.ClusterVersions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The router's cached copy of the cluster's state. A state replaces another only if its version is
/// greater, so it does not matter which node it came from or in which order.
///
/// Reads are one volatile load. Updates are rare and serialized by this object's lock.
public final class ClusterView {
  private static final Logger log = LoggerFactory.getLogger(ClusterView.class);

  private final List<Consumer<ShardMap>> listeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> refusalListeners = new CopyOnWriteArrayList<>();
  // The version of the last state whose cluster version this build does not support, or 0.
  private volatile long refusedVersion;
  private volatile ShardMap current = ShardMap.EMPTY;
  private volatile String problem = "no ring yet: no contact has answered";
  private volatile Runnable refresher = () -> {};

  /// Returns the newest version received; an empty one before the first.
  public ShardMap current() {
    return current;
  }

  /// Returns whether the router can route: it has a ring.
  public boolean ready() {
    return current.hasRing();
  }

  /// Returns why the router cannot route; empty if it can.
  public Optional<String> problem() {
    return ready() ? Optional.empty() : Optional.of(problem);
  }

  /// Offers a state that a node sent.
  ///
  /// @return whether it replaced the current one
  public boolean accept(ClusterState state) {
    ShardMap next;
    synchronized (this) {
      ShardMap before = current;
      // After a refusal, the state of a node that lags must not make the router ready again.
      if (state.getVersion() <= Math.max(before.version(), refusedVersion)
          || isFromOtherCluster(state, before)) {
        return false;
      }
      Optional<String> refusal =
          ClusterVersions.BUILD.refusal("this router", ClusterVersions.of(state));
      if (refusal.isPresent()) {
        log.atError().log(refusal.get());
        problem = refusal.get();
        // Stop routing: this router might write a format that the cluster no longer reads.
        current = ShardMap.EMPTY;
        refusedVersion = state.getVersion();
        refusalListeners.forEach(Runnable::run);
        return false;
      }
      try {
        next = ShardMap.of(state, before);
      } catch (IllegalArgumentException malformed) {
        log.atWarn()
            .addKeyValue("version", state.getVersion())
            .addKeyValue("problem", malformed.getMessage())
            .log("cluster state refused");
        return false;
      }
      current = next;
      refusedVersion = 0;
    }
    if (log.isInfoEnabled()) {
      log.atInfo()
          .addKeyValue("version", next.version())
          .addKeyValue("epoch", next.epoch())
          .addKeyValue("shards", next.ringShards().size())
          .log("cluster state replaced");
    }
    listeners.forEach(listener -> listener.accept(next));
    return true;
  }

  /// Registers a listener for later state changes. It runs on the thread that delivered the state.
  public void onChange(Consumer<ShardMap> listener) {
    listeners.add(listener);
  }

  /// Returns whether the cluster has a version that this router does not support.
  public boolean hasRefused() {
    return refusedVersion != 0;
  }

  /// Registers a listener for later states that are refused for their cluster version. It runs
  /// under this object's lock and must not block.
  public void onRefusal(Runnable listener) {
    refusalListeners.add(listener);
  }

  /// Sets the action that {@link #refresh} runs to request a fresher state.
  public void refreshWith(Runnable action) {
    refresher = action;
  }

  /// Signals that this view may be stale, for example because a node knows a newer ring. Cheap; the
  /// subscription limits how often it reconnects.
  public void refresh() {
    refresher.run();
  }

  // Returns whether a state is from another cluster. A contact that was reinstalled into another
  // cluster must not make this router join it.
  private static boolean isFromOtherCluster(ClusterState state, ShardMap before) {
    String ours = before.state().getClusterId();
    if (ours.isEmpty() || ours.equals(state.getClusterId())) {
      return false;
    }
    log.atWarn()
        .addKeyValue("cluster", ours)
        .addKeyValue("offered", state.getClusterId())
        .log("state of another cluster refused");
    return true;
  }
}
