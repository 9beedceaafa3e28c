package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.repair.ReplicaHealth;
import io.halcyon.node.repair.ReplicaRepair;
import io.halcyon.node.repair.ReplicaSteps;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import io.halcyon.raftstorage.log.ApplyFailures;
import io.halcyon.raftstorage.log.RemovalFailures;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.raftstorage.ratis.RatisHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles the failures of a node's replicas and recovers them, with at most one recovery per
/// replica at a time. A replica that is damaged or cannot apply its log is rebuilt from the other
/// replicas. A replica that a disk error has stopped, such as a full disk, is reopened until that
/// succeeds. A replica that has hit any other bug stays stopped.
///
/// A marker file in the data directory records that a rebuild is in progress. Without it, a node
/// that restarts meanwhile would treat the empty replica as a voter that has lost nothing.
///
/// Thread-safe; repairs run in the background.
final class ReplicaRepairer {
  private static final Logger log = LoggerFactory.getLogger(ReplicaRepairer.class);
  private static final long REOPEN_PAUSE_MILLIS = 3_000;
  private static final int MOVE_WAIT_SECONDS = 15;

  /// The placeholder for a failure that is being handled.
  private static final Failure IN_PROGRESS = new Failure.Internal("taken");

  private final ActiveNode node;
  private final NodeResources resources;
  private final RatisHost raft;
  private final ReplicaHealth health;

  /// The replicas under recovery, each with its latest failure until the recovery picks that up.
  private final Map<ShardId, Failure> failures = new ConcurrentHashMap<>();

  ReplicaRepairer(ActiveNode node, NodeResources resources, RatisHost raft) {
    this.node = node;
    this.resources = resources;
    this.raft = raft;
    this.health = new ReplicaHealth(resources.clock().physical());
  }

  /// Returns the failure of each replica that is assigned to this node and out of service.
  Map<ShardId, Failure> outOfService() {
    Map<ShardId, Failure> wanted = new TreeMap<>(health.outOfService());
    wanted.keySet().removeIf(this::shouldAbandon);
    return wanted;
  }

  ReplicaHealth health() {
    return health;
  }

  /// Returns whether a replica needs recovery, and starts that if necessary. Only this class may
  /// then open the replica.
  boolean mustReplace(ShardId shard) {
    if (failures.containsKey(shard)) {
      return true;
    }
    if (resources.directory().isRepairing(shard)) {
      onDamageBeforeOpening(shard, "its replacement was not finished");
      return true;
    }
    if (resources.directory().hasHeld(shard) && !raft.existing().contains(shard)) {
      // A new log would forget votes and acknowledged entries.
      onDamageBeforeOpening(shard, "the log of this replica is missing");
      return true;
    }
    // A recovery ends when its shard moves away, but the shard can return before its files are
    // deleted.
    Failure unrecovered = health.outOfService().get(shard);
    if (unrecovered == null || !isRecoverable(unrecovered)) {
      return false;
    }
    if (!node.isClosed() && failures.putIfAbsent(shard, unrecovered) == null) {
      resources.background().execute(() -> recoveryLoop(shard));
    }
    return true;
  }

  private void onDamageBeforeOpening(ShardId shard, String detail) {
    var _ = resources.metrics().register(shard);
    onFailure(shard, new Failure.Corrupted(shard, detail));
  }

  private static boolean isRecoverable(Failure failure) {
    return needsReplacement(failure) || failure instanceof Failure.Unavailable;
  }

  private static boolean needsReplacement(Failure failure) {
    return failure instanceof Failure.Corrupted || ApplyFailures.isException(failure);
  }

  /// Reports a replica that is out of service, and recovers it if possible.
  void onFailure(ShardId shard, Failure failure) {
    if (RemovalFailures.mayBeRemoval(shard, failure)) {
      resources.background().execute(() -> reportUnlessMoved(shard, failure));
    } else {
      resources.replicaFailed(shard, failure);
    }
    health.failed(shard, failure);
    resources.metrics().replica(shard).stopped();
    if (failure instanceof Failure.Corrupted) {
      resources.metrics().replica(shard).corrupted();
    }
    if (isRecoverable(failure) && !node.isClosed() && failures.put(shard, failure) == null) {
      resources.background().execute(() -> recoveryLoop(shard));
    }
  }

  /// Reports a failure unless the replica is moving away. A node may learn of a move from the Raft
  /// group before its cluster state shows it, especially after a restart.
  private void reportUnlessMoved(ShardId shard, Failure failure) {
    try {
      for (int waited = 0; !shouldAbandon(shard) && !isMovingAway(shard); waited++) {
        if (waited == MOVE_WAIT_SECONDS) {
          resources.replicaFailed(shard, failure);
          return;
        }
        new CountDownLatch(1).await(1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isMovingAway(ShardId shard) {
    long self = node.identity().node().value();
    return resources.view().shard(shard).filter(s -> s.getMove().getFrom() == self).isPresent();
  }

  /// Returns the shards whose local replicas are under recovery.
  Set<ShardId> inProgress() {
    return Set.copyOf(failures.keySet());
  }

  private void recoveryLoop(ShardId shard) {
    boolean done = false;
    try {
      // The entry is removed only if no new failure has arrived since the last one was picked up.
      while (!failures.remove(shard, IN_PROGRESS)) {
        Failure latest = failures.put(shard, IN_PROGRESS);
        boolean damaged = latest != null && needsReplacement(latest);
        // The marker file cannot be written to a full disk, or read from a failing one.
        var _ =
            resources
                .diskWriteRetry()
                .retryUntilWritten(() -> shouldAbandon(shard), () -> recover(shard, damaged));
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }
      done = true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      if (!done) {
        // The next failure starts a new recovery.
        failures.remove(shard);
      }
    }
  }

  private void recover(ShardId shard, boolean damaged) throws InterruptedException {
    if (damaged || resources.directory().isRepairing(shard)) {
      replace(shard);
    } else {
      reopen(shard);
    }
  }

  private boolean shouldAbandon(ShardId shard) {
    return node.isClosed() || !node.reconciler().isAssigned(shard);
  }

  private void replace(ShardId shard) throws InterruptedException {
    new ReplicaRepair(
            node.identity().node(),
            new ReplicaSteps(resources.view(), resources.peers()),
            new LocalReplicas(),
            () -> shouldAbandon(shard) || replacementFailed(shard))
        .run(shard);
    if (replacementFailed(shard)) {
      pause();
    }
  }

  /// Returns whether the replacement has failed too, so that it will never catch up with its
  /// leader.
  private boolean replacementFailed(ShardId shard) {
    return !IN_PROGRESS.equals(failures.get(shard)) && resources.directory().isRepairing(shard);
  }

  private static void pause() throws InterruptedException {
    new CountDownLatch(1).await(REOPEN_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /// Reopens a replica with its existing files. A failure is reported like any other.
  private void reopen(ShardId shard) throws InterruptedException {
    close(shard);
    pause();
    if (!shouldAbandon(shard)) {
      log.atInfo().addKeyValue("shard", shard).log("opening the replica again");
      // Cleared first, because opening may report a new failure.
      health.cleared(shard);
      node.reconciler().reopen(shard);
    }
  }

  private void close(ShardId shard) {
    Replica stopped = node.replicas().find(shard.value());
    node.replicas().remove(shard);
    if (stopped != null) {
      stopped.close();
    }
  }

  private final class LocalReplicas implements ReplicaRepair.LocalReplica {
    @Override
    public void setAside(ShardId shard) {
      close(shard);
      // A replica that was resumed may have failed again; that is not a failure of its replacement.
      failures.put(shard, IN_PROGRESS);
      // The files of an earlier, interrupted repair are not worth keeping as evidence.
      boolean again = !resources.directory().markRepairing(shard);
      raft.remove(shard, again);
      try {
        setStoreAside(shard, resources.directory().stores().resolve(shard.toString()), again);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot set a damaged store aside", e);
      }
    }

    /// Keeps the last damaged store of each shard as evidence.
    private void setStoreAside(ShardId shard, Path store, boolean again) throws IOException {
      StoreDirectory.deleteCheckpoints(store);
      if (again) {
        StoreDirectory.deleteTree(store);
      } else if (StrictFiles.exists(store)) {
        Path aside = resources.directory().damaged().resolve(shard.toString());
        StoreDirectory.deleteTree(aside);
        Files.createDirectories(aside.getParent());
        Files.move(store, aside);
      }
    }

    @Override
    public void openEmpty(ShardId shard) {
      node.reconciler().open(shard, List.of());
    }

    /// Reopens a replica that stopped for a read error or a stall. Such a replica has lost nothing
    /// and served nothing wrong.
    @Override
    public void resume(ShardId shard) throws InterruptedException {
      Replica open = node.replicas().find(shard.value());
      if ((open == null || open.problem() != null)
          && !resources.directory().isRepairing(shard)
          && health
              .recentDamage(shard)
              .filter(
                  damage -> ReadErrors.isReadError(damage) || ApplyFailures.isRepeatedStall(damage))
              .isPresent()) {
        reopen(shard);
      }
    }

    @Override
    public void onRepaired(ShardId shard) {
      resources.directory().repaired(shard);
      health.cleared(shard);
      resources.metrics().replica(shard).repaired();
    }
  }
}
