package io.halcyon.node.replica.txn;

import io.halcyon.txn.cache.TimestampCache;
import io.halcyon.txn.participant.ParticipantConfig;
import java.util.function.IntSupplier;

/// Sizes the caches of a new participant, so that they fit even if the node leads all its shards.
///
/// A smaller timestamp cache is as correct, but more keys share a slot. With more shards, each has
/// fewer of the node's reads. A participant keeps its sizes until it is idle or its term ends.
///
/// Thread-safe.
public final class ParticipantCaches {
  private static final int SLOTS_MAX = 1 << 16;
  private static final int RANGES = 256;
  private static final int DIVISOR_MAX = 16;

  /// A slot's timestamps, its reader, and its part of the slots for prefixes.
  private static final int SLOT_BYTES = 80;

  private final long bytesMax;
  private final IntSupplier replicaCount;

  /// @param slots of the timestamp cache
  /// @param recentWritersBytes see {@link ParticipantConfig}
  record Sizes(int slots, int recentWritersBytes) {
    TimestampCache newTimestampCache(long lowWater) {
      return new TimestampCache(slots, RANGES, lowWater);
    }

    long heapBytes() {
      return (long) slots * SLOT_BYTES + recentWritersBytes;
    }
  }

  /// @param bytesMax for the participants of all replicas together
  public ParticipantCaches(long bytesMax, IntSupplier replicaCount) {
    this.bytesMax = bytesMax;
    this.replicaCount = replicaCount;
  }

  Sizes sizes() {
    int replicas = replicaCount.getAsInt();
    int divisor = 1;
    while (divisor < DIVISOR_MAX && dividedBy(divisor).heapBytes() * replicas > bytesMax) {
      divisor *= 2;
    }
    return dividedBy(divisor);
  }

  private static Sizes dividedBy(int divisor) {
    return new Sizes(SLOTS_MAX / divisor, ParticipantConfig.DEFAULT.recentWritersBytes() / divisor);
  }
}
