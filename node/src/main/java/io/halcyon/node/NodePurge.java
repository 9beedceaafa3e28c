package io.halcyon.node;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.node.identity.NodeDirectory;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.replica.maintenance.ReplicaErasure;
import io.halcyon.proto.internal.v1.PurgeFilesResponse;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.ingest.StagedFiles;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.raftstorage.ratis.RatisHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/// Purges a node's files for an erasure, and reports everything that may still hold erased data.
/// Stores are rewritten in the background, one at a time. The system shard has no user data.
///
/// Thread-safe; calls block.
final class NodePurge {
  private static final int OBSTACLES_MAX = 2;

  private final NodeDirectory directory;
  private final AtomicBoolean rewriting = new AtomicBoolean();

  /// The failure of each store's last rewrite.
  private final Map<ShardId, String> failures = new ConcurrentHashMap<>();

  NodePurge(NodeDirectory directory) {
    this.directory = directory;
  }

  PurgeFilesResponse advance(ActiveNode node, long generation) {
    var response = PurgeFilesResponse.newBuilder();
    List<String> obstacles = new ArrayList<>();
    List<ShardStore> due = new ArrayList<>();
    Set<ShardId> open = new HashSet<>(Set.of(ShardId.SYSTEM));
    for (Replica replica : node.replicas().all()) {
      if (!open.add(replica.shard())) {
        continue;
      }
      try {
        ShardStore store = replica.store();
        replica.erasure().announce(generation);
        obstacle(node.raft(), store, generation, due)
            .ifPresentOrElse(
                why -> obstacles.add(replica.shard() + ": " + why),
                () -> response.putStores(replica.shard().value(), store.filePurge().storeId()));
      } catch (HalcyonException | IOException | UncheckedIOException e) {
        obstacles.add(replica.shard() + ": " + e.getMessage());
      }
    }
    if (!due.isEmpty() && rewriting.compareAndSet(false, true)) {
      // A native call that takes minutes must not pin the carrier of a virtual thread.
      Thread.ofPlatform().daemon().name("halcyon-erasure").start(() -> rewrite(due));
    }
    otherFiles(node, open, obstacles);
    return response
        .addAllObstacles(obstacles.stream().limit(OBSTACLES_MAX).toList())
        .setWorking(Lists.any(due, store -> !failures.containsKey(store.shard())))
        .build();
  }

  /// Returns a replica's remaining work, and adds its store to `due` if it needs a rewrite.
  private Optional<String> obstacle(
      RatisHost raft, ShardStore store, long generation, List<ShardStore> due) throws IOException {
    if (ReplicaErasure.generation(store) < generation) {
      return Optional.of("the replica has yet to apply the erasure");
    }
    if (!store.splits().discarded().unpurged().isEmpty()) {
      // The erasure has deleted nothing from these records, and a rewrite would keep them.
      return Optional.of("the other half of a split is being purged");
    }
    boolean logErased = raft.eraseLog(store.shard(), generation);
    if (store.filePurge().generation() < generation) {
      due.add(store);
      return Optional.of(failures.getOrDefault(store.shard(), "the store is being rewritten"));
    }
    return logErased ? Optional.empty() : Optional.of("the Raft log is being purged");
  }

  private void rewrite(List<ShardStore> stores) {
    try {
      stores.forEach(this::rewrite);
    } finally {
      rewriting.set(false);
    }
  }

  private void rewrite(ShardStore store) {
    try {
      long generation = ReplicaErasure.generation(store);
      if (store.filePurge().generation() < generation) {
        store.filePurge().run(generation);
      }
      failures.remove(store.shard());
    } catch (RuntimeException e) {
      // This thread's outermost handler. The erasure shows the failure to the operator.
      failures.put(store.shard(), "the store was not rewritten: " + e);
    }
  }

  /// Reports every file that does not belong to an open replica as an obstacle, whatever its
  /// origin.
  private void otherFiles(ActiveNode node, Set<ShardId> open, List<String> obstacles) {
    try {
      node.repairs()
          .inProgress()
          .forEach(shard -> obstacles.add(shard + ": the replica is being repaired"));
      node.raft().existing().stream()
          .filter(shard -> !open.contains(shard))
          .forEach(shard -> obstacles.add(shard + ": the replica has a log but is not open"));
      for (Path path : StrictFiles.list(directory.stores())) {
        String name = path.getFileName().toString().replace(StagedFiles.SUFFIX, "");
        if (ShardId.parse(name).filter(open::contains).isEmpty()
            && !(StrictFiles.isDirectory(path) && StrictFiles.list(path).isEmpty())) {
          obstacles.add(path + " is a checkpoint, or belongs to no open replica");
        }
      }
      StrictFiles.list(directory.outgoing())
          .forEach(path -> obstacles.add("the checkpoint " + path + " is being sent"));
      if (obstacles.isEmpty()) {
        // Not earlier: until its replica is rebuilt, a damaged copy may be needed.
        delete(directory.damaged());
        delete(node.raft().removedLogs());
      }
    } catch (IOException | UncheckedIOException e) {
      obstacles.add("the data directory cannot be checked: " + e);
    }
  }

  private static void delete(Path tree) throws IOException {
    if (StrictFiles.exists(tree)) {
      StoreDirectory.deleteTree(tree);
      DurableFiles.force(tree.resolveSibling("."));
    }
  }
}
