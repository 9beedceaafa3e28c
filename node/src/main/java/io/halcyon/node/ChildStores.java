package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.identity.NodeDirectory;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.raftstorage.ratis.RatisHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the first store of a split's child from the split entry until the child's replica opens.
///
/// ```
/// stores/split/partial-s7/   being written; discarded by the next attempt
/// stores/split/s7/           complete; renamed to stores/s7 when the replica first opens
/// ```
///
/// Such a checkpoint is only data. The cluster state alone decides whether the node has a replica,
/// so replaying an old split entry cannot bring back a replica that was moved away.
///
/// Thread-safe; calls block.
final class ChildStores {
  private static final Logger log = LoggerFactory.getLogger(ChildStores.class);
  private static final String PARTIAL = "partial-";

  private final NodeId self;
  private final NodeDirectory directory;
  private final ClusterView view;
  private final Path root;

  /// For each local replica, the epoch up to which it will write no further checkpoint.
  private final Map<ShardId, Long> passedEpochs = new ConcurrentHashMap<>();

  ChildStores(NodeId self, NodeDirectory directory, ClusterView view) {
    this.self = self;
    this.directory = directory;
    this.view = view;
    this.root = directory.stores().resolve("split");
  }

  /// Writes the child's checkpoint if the store is at a split entry; see
  /// `ReplicaListener.storeReached`. The store does not advance until this succeeds, so the call is
  /// repeated after a crash or a full disk.
  void onStoreReached(ShardId parent, ShardStore store, long epoch) {
    store.splits().child().ifPresent(child -> write(store, child));
    passedEpochs.put(parent, epoch);
  }

  private synchronized void write(ShardStore store, ShardId child) {
    Path partial = root.resolve(PARTIAL + child);
    try {
      if (!isNeeded(child) || hasCheckpoint(child)) {
        return;
      }
      DurableFiles.createDirectories(root);
      StoreDirectory.deleteTree(partial);
      store.splits().link(partial.resolve("store"));
      DurableFiles.move(partial.resolve("store"), checkpoint(child));
      Files.delete(partial);
      log.atInfo()
          .addKeyValue("shard", store.shard())
          .addKeyValue("child", child)
          .log("checkpoint of the child written");
    } catch (IOException | UncheckedIOException e) {
      throw new HalcyonException(
          new Failure.Unavailable("the first store of " + child + " cannot be written: " + e), e);
    }
  }

  private boolean isNeeded(ShardId child) {
    return child.value() > view.current().getLastShard()
        || (view.hosts(self, child) && !directory.hasHeld(child));
  }

  /// Returns whether a shard must not be opened yet, because the local replica of its parent has
  /// not reached the split. A parent that passes the split by snapshot leaves no checkpoint; the
  /// child then opens empty and gets a snapshot too.
  boolean awaitsParent(ShardRecord shard) {
    ShardId child = new ShardId(shard.getId());
    ShardId parent = new ShardId(shard.getSplitFrom());
    return shard.getSplitFrom() != 0
        && !directory.hasHeld(child)
        && view.hosts(self, parent)
        && passedEpochs.getOrDefault(parent, 0L) < shard.getSplitEpoch()
        && !hasCheckpoint(child);
  }

  /// Installs a shard's checkpoint as its store, if it has a checkpoint and has never been opened.
  synchronized void install(ShardId child, Path store, RatisHost raft) {
    try {
      if (hasCheckpoint(child) && !StrictFiles.exists(store) && isNeeded(child)) {
        raft.createLog(child);
        DurableFiles.move(checkpoint(child), store);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot install the first store of " + child, e);
    }
  }

  /// Deletes the checkpoints that no replica will use.
  synchronized void deleteUnneeded() {
    try {
      for (Path file : StrictFiles.list(root)) {
        if (ShardId.parse(file.getFileName().toString()).filter(this::isNeeded).isEmpty()) {
          // Renamed first, so that a crash leaves no incomplete store under a shard's name.
          StoreDirectory.deleteTree(
              Files.move(file, root.resolve(PARTIAL + Randomness.identity())));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete unused checkpoints in " + root, e);
    }
  }

  private boolean hasCheckpoint(ShardId child) {
    try {
      return StrictFiles.isDirectory(checkpoint(child));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot look for the first store of " + child, e);
    }
  }

  private Path checkpoint(ShardId child) {
    return root.resolve(child.toString());
  }
}
