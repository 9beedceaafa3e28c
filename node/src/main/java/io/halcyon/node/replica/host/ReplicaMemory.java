package io.halcyon.node.replica.host;

import io.halcyon.core.memory.MemoryPool;
import io.halcyon.node.replica.txn.LockMemoryLimiter;
import io.halcyon.node.replica.txn.ParticipantCaches;
import java.util.function.IntSupplier;

/// The parts of the heap that all replicas of a node share
/// (docs/internals/admission-control.md#memory-pools).
///
/// @param queuedWrites counts the write queues of all shards
public record ReplicaMemory(
    LockMemoryLimiter locks, MemoryPool queuedWrites, ParticipantCaches caches) {
  /// @param replicaCount supplies how many replicas the node has
  public static ReplicaMemory ofHeap(IntSupplier replicaCount) {
    return new ReplicaMemory(
        LockMemoryLimiter.ofHeap(),
        MemoryPool.ofHeap(8),
        new ParticipantCaches(Runtime.getRuntime().maxMemory() / 4, replicaCount));
  }
}
