package io.halcyon.node.recovery;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.identity.NodeDirectory;
import io.halcyon.node.identity.NodeIdentity;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.raftstorage.engine.StorageConfig;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.engine.format.AppliedPosition;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.raftstorage.ratis.LogCut;
import io.halcyon.raftstorage.ratis.StoppedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The data directory of a stopped node, locked until this object is closed. Not thread-safe.
public final class StoppedNode implements AutoCloseable {
  private final NodeDirectory directory;
  private final NodeIdentity identity;
  private LoggedState logged = new LoggedState();
  private ClusterState newest;

  private StoppedNode(NodeDirectory directory) throws IOException {
    this.directory = directory;
    this.identity = directory.identity().orElseThrow(() -> noNode(directory.root()));
    this.newest = directory.state().orElseThrow(() -> noNode(directory.root()));
  }

  /// Locks a node's directory.
  ///
  /// @throws IOException if it is not a data directory, or the node is running
  public static StoppedNode open(Path data) throws IOException {
    if (!StrictFiles.isDirectory(data)) {
      throw noNode(data);
    }
    NodeDirectory directory = NodeDirectory.open(data);
    try {
      return new StoppedNode(directory);
    } catch (IOException e) {
      directory.close();
      throw e;
    }
  }

  private static IOException noNode(Path data) {
    return new IOException(data + " is not the data directory of a node of a cluster");
  }

  /// Reads all logs and returns the node's report. Changes no data.
  ///
  /// @param damaged receives the failure of each replica that is omitted because it is damaged
  public SurvivorReport inspect(Consumer<Failure> damaged) throws IOException {
    List<SurvivorReport.ReplicaReport> replicas = new ArrayList<>();
    for (ShardId shard : directory.held()) {
      try {
        StoppedLog log = read(shard);
        if (log.last().term() > 0) {
          replicas.add(
              new SurvivorReport.ReplicaReport(
                  shard, identity.node(), log.last().term(), log.last().index(), log.voters()));
        }
      } catch (HalcyonException e) {
        if (!(e.failure() instanceof Failure.Corrupted)) {
          throw e;
        }
        damaged.accept(e.failure());
      }
    }
    return new SurvivorReport(identity.node(), identity.incarnation(), newest, replicas);
  }

  /// Executes this node's part of a plan. May be repeated until the node starts. At its start, the
  /// node deletes its replicas of shards that continue from another node.
  ///
  /// @return the shards that continue from this node
  /// @throws HalcyonException with `Invalid` if the plan has no current report of this node
  public List<ShardId> apply(RecoveryPlan plan) throws IOException {
    NodeId self = identity.node();
    boolean reported =
        plan.state().getClusterId().equals(identity.clusterId())
            && plan.survivors().stream()
                .anyMatch(each ->
                    each.node().equals(self) && each.incarnation() == identity.incarnation());
    if (!reported) {
      throw RecoveryPlan.refused(
          "no report is of "
              + self
              + " as it is now: stop all nodes, inspect each, and start none before all are done");
    }
    String address =
        plan.state().getNodesList().stream()
            .filter(node -> node.getId() == self.value())
            .findFirst()
            .orElseThrow()
            .getRaftAddress();
    List<ShardId> own =
        plan.shards().stream()
            .filter(shardPlan -> shardPlan.forced() && shardPlan.best().node().equals(self))
            .map(shardPlan -> shardPlan.best().shard())
            .toList();
    for (ShardId shard : own) {
      read(shard).makeOnlyVoter(self, address, term -> entry(shard, term, plan.state()));
    }
    directory.saveState(plan.state());
    return own;
  }

  /// Plans a cut for each replica whose log is damaged. Changes no data.
  ///
  /// @param unrepairable receives the failure of each replica that no cut can fix
  public SortedMap<ShardId, LogCut> damagedLogs(Consumer<Failure> unrepairable) throws IOException {
    SortedMap<ShardId, LogCut> cuts = new TreeMap<>();
    for (ShardId shard : directory.held()) {
      try (StorageEnvironment storage = StorageEnvironment.open(StorageConfig.DEFAULT);
          StoreDirectory storeDir = openStore(shard, storage)) {
        LogCut.plan(directory.raft(), identity.clusterId(), shard, storeDir.store().applied())
            .ifPresent(cut -> cuts.put(shard, cut));
      } catch (HalcyonException e) {
        if (!(e.failure() instanceof Failure.Corrupted)) {
          throw e;
        }
        unrepairable.accept(e.failure());
      }
    }
    return cuts;
  }

  /// Returns the other nodes that have a replica of a shard, by the state that this node saved.
  public List<NodeId> otherHosts(ShardId shard) {
    return newest.getShardsList().stream()
        .filter(record -> record.getId() == shard.value())
        .flatMap(record -> record.getReplicasList().stream())
        .map(replica -> new NodeId(replica.getNode()))
        .filter(node -> !node.equals(identity.node()))
        .sorted()
        .toList();
  }

  /// Executes a cut from {@link #damagedLogs}, and returns the directory that keeps the original
  /// files.
  public Path cut(ShardId shard, LogCut cut) throws IOException {
    Path damaged = directory.damaged();
    DurableFiles.createDirectories(damaged);
    Path originals = Files.createTempDirectory(damaged, shard + "-log-");
    DurableFiles.force(damaged);
    cut.apply(originals);
    return originals;
  }

  private StoreDirectory openStore(ShardId shard, StorageEnvironment storage) throws IOException {
    if (directory.isRepairing(shard)) {
      throw new HalcyonException(new Failure.Corrupted(shard, "its replacement was not finished"));
    }
    return StoreDirectory.open(shard, directory.stores().resolve(shard.toString()), storage);
  }

  private byte[] entry(ShardId shard, long term, ClusterState state) {
    return shard.equals(ShardId.SYSTEM)
        ? logged.replacement(term, state)
        : new EntryWriter().begin(term).finish(0, 0);
  }

  private StoppedLog read(ShardId shard) throws IOException {
    try (StorageEnvironment storage = StorageEnvironment.open(StorageConfig.DEFAULT);
        StoreDirectory storeDir = openStore(shard, storage)) {
      AppliedPosition applied = storeDir.store().applied();
      if (!shard.equals(ShardId.SYSTEM)) {
        return StoppedLog.read(directory.raft(), identity.clusterId(), shard, applied, _ -> {});
      }
      logged = new LoggedState();
      logged.add(storeDir.store());
      // The store's state counts even if the log turns out to be damaged.
      seen(logged.newest());
      StoppedLog log =
          StoppedLog.read(directory.raft(), identity.clusterId(), shard, applied, logged::add);
      seen(logged.newest());
      return log;
    }
  }

  private void seen(ClusterState state) {
    if (state.getVersion() > newest.getVersion()) {
      newest = state;
    }
  }

  @Override
  public void close() throws IOException {
    directory.close();
  }
}
