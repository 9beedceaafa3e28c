package io.halcyon.node;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.rpc.monitor.ProcessResources;
import io.halcyon.rpc.state.Protections;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Releases the protection of a replication slot that keeps too many old versions on this node. The
/// slot is then lost, as under PostgreSQL's `max_slot_wal_keep_size`. Versions within the GC window
/// do not count, because they are kept anyway. Blocks.
record SlotHistoryLimit(ActiveNode node, NodeResources resources) {
  private static final Logger log = LoggerFactory.getLogger(SlotHistoryLimit.class);

  /// By default a slot may keep this fraction of the volume.
  private static final int VOLUME_DIVISOR = 4;

  void enforce() {
    ReplicaConfig config = resources.config().replica();
    long now = resources.clock().physical().millis();
    long windowStart = HlcTimestamp.packMillis(now - config.gcWindow().toMillis());
    for (HistoryProtection each : resources.view().current().getHistory().getProtectionsList()) {
      if (Protections.isOfSlot(each)
          && each.getTimestamp() < windowStart
          && now < each.getExpiresMillis()) {
        releaseIfTooLarge(each, windowStart, bytesMax(config));
      }
    }
  }

  /// Returns 0 if the volume's size is unknown.
  private long bytesMax(ReplicaConfig config) {
    return config.slotBytesMax() > 0
        ? config.slotBytesMax()
        : new ProcessResources(resources.config().data()).diskCapacityBytes() / VOLUME_DIVISOR;
  }

  private void releaseIfTooLarge(HistoryProtection protection, long windowStart, long bytesMax) {
    long bytes =
        node.replicas().all().stream()
            .filter(replica -> replica.problem() == null)
            .mapToLong(replica ->
                replica.store().gc().historyBytes(protection.getTimestamp(), windowStart))
            .sum();
    if (bytesMax > 0 && bytes > bytesMax) {
      var _ =
          node.systemLeaderCalls()
              .changeHistory(HistoryChange.newBuilder().setRelease(protection.getName()).build());
      log.atWarn()
          .addKeyValue("protection", protection.getName())
          .addKeyValue("bytes", bytes)
          .addKeyValue("bytesMax", bytesMax)
          .log("replication slot lost: its history exceeds node.replica.slot-bytes-max");
    }
  }
}
