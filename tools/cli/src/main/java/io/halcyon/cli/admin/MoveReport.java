package io.halcyon.cli.admin;

import io.halcyon.cli.output.ByteCount;
import io.halcyon.cli.output.Row;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaCopy;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.ShardRecord;
import org.jspecify.annotations.Nullable;

/// The progress of a replica's move to another node.
///
/// @param copy null unless the copy of the store is running or queued
/// @param down whether the node that gains the replica is down
record MoveReport(ShardRecord shard, @Nullable ReplicaCopy copy, boolean down) {
  static MoveReport of(ShardRecord shard, GetClusterResponse cluster) {
    return new MoveReport(
        shard,
        cluster.getReplicasList().stream()
            .filter(r -> r.getShard() == shard.getId() && r.getNode() == shard.getMove().getTo())
            .filter(ReplicaStatus::hasCopy)
            .map(ReplicaStatus::getCopy)
            .findFirst()
            .orElse(null),
        cluster.getState().getNodesList().stream()
            .filter(node -> node.getId() == shard.getMove().getTo())
            .anyMatch(node -> node.getLiveness() == NodeRecord.Liveness.DOWN));
  }

  /// Returns the copied fraction of the store, from 0 to 1; 0 if no copy is in progress.
  double copied() {
    return copy == null || copy.getBytes() == 0
        ? 0
        : (double) copy.getBytesCopied() / copy.getBytes();
  }

  /// @param figures whether to add the progress as numeric columns
  Row row(boolean figures) {
    long to = shard.getMove().getTo();
    long from = shard.getMove().getFrom();
    Row row =
        Row.of("shard", "s" + shard.getId())
            .with("from", from == 0 ? null : "n" + from)
            .with("to", to == 0 ? null : "n" + to)
            .with("now", now());
    return figures
        ? row.with("bytes", copy == null ? null : copy.getBytes())
            .with("bytesCopied", copy == null ? null : copy.getBytesCopied())
            .with("etaSeconds", secondsLeft())
        : row;
  }

  private @Nullable Long secondsLeft() {
    return copy == null || copied() == 0
        ? null
        : Math.round(copy.getElapsedMillis() * (1 / copied() - 1) / 1000);
  }

  private String now() {
    long to = shard.getMove().getTo();
    if (to == 0 || shard.getReplicasList().stream().anyMatch(replica -> replica.getNode() == to)) {
      return "removing the old replica";
    }
    if (down) {
      return "waits for n" + to + ", which is down";
    }
    if (copy == null) {
      return "the new replica is catching up";
    }
    if (!copy.hasElapsedMillis()) {
      return "waits for other copies";
    }
    return copied() == 0
        ? "the copy begins"
        : "copied %s of %s; about %d s left"
            .formatted(
                ByteCount.show(copy.getBytesCopied()),
                ByteCount.show(copy.getBytes()),
                secondsLeft());
  }
}
