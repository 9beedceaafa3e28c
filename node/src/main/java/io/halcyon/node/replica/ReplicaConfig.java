package io.halcyon.node.replica;

import java.time.Duration;

/// Settings of a shard replica, prefix `node.replica`.
///
/// @param entriesInFlightMax maximum log entries proposed and not yet applied; a low value gives
///   larger batches
/// @param gatheringMax maximum group commit delay: how long a busy shard waits for more writes to
///   fill its next entry; 0 for none
/// @param entryOpsMax operations in one entry
/// @param entryBytesMax bytes of operations in one entry, unless a single one is larger
/// @param queuedOpsMax maximum operations queued for evaluation; more fail with `Overloaded`
/// @param queuedBytesMax maximum bytes of queued operations
/// @param retryWindow how long the outcome of a request ID is kept to deduplicate retries
/// @param gcWindow how long old MVCC versions stay readable before garbage collection
/// @param protectionMax how far back backup schedules and change feeds can protect MVCC versions
///   from garbage collection
/// @param slotBytesMax bytes of old MVCC versions that a replication slot may keep on this node,
///   beyond the GC window, before it is lost; 0 for a quarter of the data volume
public record ReplicaConfig(
    int entriesInFlightMax,
    Duration gatheringMax,
    int entryOpsMax,
    int entryBytesMax,
    int queuedOpsMax,
    int queuedBytesMax,
    Duration retryWindow,
    Duration gcWindow,
    Duration protectionMax,
    long slotBytesMax) {
  private static final Duration PROTECTION_MAX = Duration.ofDays(3);

  public static final ReplicaConfig DEFAULT =
      new ReplicaConfig(
          1,
          Duration.ofMillis(10),
          4096,
          1 << 20,
          32_768,
          64 << 20,
          Duration.ofMinutes(10),
          Duration.ofMinutes(10),
          PROTECTION_MAX,
          0);

  public ReplicaConfig {
    positive("entries-in-flight-max", entriesInFlightMax);
    if (gatheringMax.isNegative() || gatheringMax.compareTo(Duration.ofSeconds(1)) > 0) {
      throw new IllegalArgumentException(
          "node.replica.gathering-max must be from 0s to 1s: " + gatheringMax);
    }
    positive("entry-ops-max", entryOpsMax);
    positive("entry-bytes-max", entryBytesMax);
    positive("queued-ops-max", queuedOpsMax);
    positive("queued-bytes-max", queuedBytesMax);
    if (retryWindow.compareTo(Duration.ofSeconds(10)) < 0) {
      throw new IllegalArgumentException(
          "node.replica.retry-window must be at least 10s: " + retryWindow);
    }
    if (gcWindow.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException("node.replica.gc-window must be at least 1s: " + gcWindow);
    }
    if (protectionMax.toSeconds() < 1 || protectionMax.compareTo(Duration.ofDays(365)) > 0) {
      throw new IllegalArgumentException(
          "node.replica.protection-max must be from 1s to 365 days: " + protectionMax);
    }
    if (slotBytesMax < 0) {
      throw new IllegalArgumentException(
          "node.replica.slot-bytes-max must not be negative: " + slotBytesMax);
    }
  }

  private static void positive(String name, int value) {
    if (value <= 0) {
      throw new IllegalArgumentException("node.replica." + name + " must be positive: " + value);
    }
  }
}
