package io.halcyon.cli.admin;

import io.halcyon.cli.output.ByteCount;
import io.halcyon.cli.output.Row;
import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.id.ShardId;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.TokenMove;
import io.halcyon.rpc.state.RingChanges;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The progress of token moves between shards, according to the cluster state.
///
/// @param left the virtual nodes that have not reached their target shard
/// @param total the virtual nodes that had to move when the change began; 0 if there is no change
/// @param nowMillis the time from which `eta` is estimated
record RingReport(ClusterState state, int left, int total, long nowMillis) {
  static RingReport of(ClusterState state, long nowMillis) {
    int left = RingChanges.vnodesLeft(state);
    // A handover that was in flight when an undo began adds to what must move back.
    return new RingReport(
        state, left, Math.max(left, state.getRingChange().getVnodes()), nowMillis);
  }

  /// Returns whether all moves, splits and cleanups are complete.
  boolean settled() {
    return !state.hasRingChange() && !state.hasTokenMove() && !state.hasSplit();
  }

  double done() {
    return total == 0 ? 1 : (double) (total - left) / total;
  }

  /// Estimates the remaining time from the rate so far; null if that is not known yet.
  @Nullable Duration eta() {
    int done = total - left;
    if (total == 0 || done <= 0) {
      return null;
    }
    long elapsed = Math.max(0, nowMillis - state.getRingChange().getStartedMillis());
    return Duration.ofMillis(elapsed * left / done);
  }

  /// Returns the shard that receives no tokens yet because it has fewer replicas than others, or
  /// null.
  @Nullable String waiting() {
    int most =
        state.getShardsList().stream()
            .filter(shard -> shard.getId() != ShardId.SYSTEM.value())
            .mapToInt(ShardRecord::getReplicasCount)
            .max()
            .orElse(0);
    return !state.hasRingChange() || state.hasTokenMove()
        ? null
        : state.getShardsList().stream()
            .filter(shard -> shard.getReplicasCount() < most)
            .findFirst()
            .map(shard -> "s" + shard.getId())
            .orElse(null);
  }

  /// Returns whether the current change waits for `rebalance resume`.
  boolean paused() {
    return state.hasRingChange()
        && !state.getRingChange().getDespitePause()
        && ClusterSettings.PAUSED.equals(state.getSettingsOrDefault(ClusterSettings.REBALANCE, ""));
  }

  long bytes() {
    return state.getRingChange().getBytes() + state.getTokenMove().getBytes();
  }

  Row row() {
    Duration eta = eta();
    TokenMove move = state.getTokenMove();
    return Row.of("vnodes", total)
        .with("vnodesLeft", left)
        .with("bytes", bytes())
        .with("bytesPerSecondMax", state.getRingChange().getBytesPerSecond())
        .with("etaSeconds", eta == null ? null : eta.toSeconds())
        .with("from", move.getFrom() == 0 ? null : "s" + move.getFrom())
        .with("to", move.getTo() == 0 ? null : "s" + move.getTo())
        .with("phase", state.hasTokenMove() ? phase(move) : null)
        .with("waitsForReplicasOf", waiting())
        .with("undoing", RingChanges.isUndo(state.getRingChange()));
  }

  private static String phase(TokenMove move) {
    return switch (move.getPhase()) {
      case COPYING -> "copying";
      case HANDING_OVER -> "handing over";
      case CLEANING -> "cleaning up";
      case PHASE_UNSPECIFIED, UNRECOGNIZED -> "unknown";
    };
  }

  @Override
  public String toString() {
    if (state.hasSplit()) {
      return "s%d is being split into s%1$d and s%d"
          .formatted(state.getSplit().getParent(), state.getSplit().getChild());
    }
    if (settled()) {
      return "no tokens are moving between shards";
    }
    Duration eta = eta();
    TokenMove move = state.getTokenMove();
    return (state.hasRingChange() ? RingChanges.describe(state.getRingChange()) + "\n" : "")
        + "virtual nodes moved: "
        + (total - left)
        + " of "
        + total
        + ", copied "
        + ByteCount.show(bytes())
        + (state.hasTokenMove()
            ? "; s%d to s%d: %s".formatted(move.getFrom(), move.getTo(), phase(move))
            : "")
        + (waiting() == null
            ? ""
            : "; waits until " + waiting() + " has as many replicas as others")
        + (eta == null ? "" : "; about " + eta.toSeconds() + " s left");
  }
}
