package io.halcyon.node.placement;

import io.halcyon.core.runtime.Machine;
import io.halcyon.proto.v1.NodeCapacity;
import io.halcyon.rpc.monitor.ProcessResources;
import java.nio.file.Path;

/// Measures what a node can hold (docs/operate/sizing.md).
public final class NodeCapacities {
  /// The limit rises in steps, because a collector reports a little less heap than it was given.
  private static final long HEAP_BYTES_PER_STEP = 32L << 20;

  private static final int REPLICAS_PER_STEP = 4;

  /// A store that may keep fewer files open reads slowly.
  private static final int FILES_PER_REPLICA = 128;

  /// What the smallest supported heap holds.
  private static final int REPLICAS_MIN = 32;

  /// Each replica also costs threads and heartbeats, which more memory does not pay for.
  private static final int REPLICAS_MAX = 512;

  private NodeCapacities() {}

  /// Returns the capacity of a node that has this process and the volume of its data directory.
  public static NodeCapacity ofProcess(Path data) {
    ProcessResources process = new ProcessResources(data);
    return ofHeap(Machine.current().heapBytes()).toBuilder()
        .setDiskBytes(process.diskCapacityBytes())
        .setDiskUsedBytes(process.diskUsedBytes())
        .build();
  }

  /// Returns the capacity of a node with so much heap, whose disk placement should ignore.
  public static NodeCapacity ofHeap(long heapBytes) {
    return NodeCapacity.newBuilder()
        .setReplicasMax(replicasMax(heapBytes, Machine.current().openFilesMax()))
        .build();
  }

  static int replicasMax(long heapBytes, long openFilesMax) {
    long byHeap = REPLICAS_PER_STEP * Math.ceilDiv(heapBytes, HEAP_BYTES_PER_STEP);
    return Math.clamp(
        Math.min(byHeap, openFilesMax / FILES_PER_REPLICA), REPLICAS_MIN, REPLICAS_MAX);
  }
}
