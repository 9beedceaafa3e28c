package io.halcyon.cli.server;

import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.runtime.Machine;
import io.halcyon.raftstorage.engine.StorageConfig;

/// Derives the defaults of a server's settings from its machine (docs/operate/sizing.md).
///
/// No derived value is below the record's `DEFAULT`, and {@link Machine#SMALL} gets exactly those
/// defaults. Memory settings scale with the heap size, which indicates the process's share of a
/// shared machine.
final class MachineDefaults {
  private static final long MIB = 1L << 20;
  private static final long GIB = 1L << 30;

  /// Streams and compactions need buffers, so a small pod on a large host counts fewer cores.
  private static final long HEAP_BYTES_PER_CORE = 128 * MIB;

  private static final StorageConfig SMALL = StorageConfig.DEFAULT;

  private MachineDefaults() {}

  /// Call after the loader has all its layers: some defaults follow explicit settings.
  static ConfigLoader<ServerConfig> apply(ConfigLoader<ServerConfig> loader, Machine machine) {
    parallelism(loader, Math.min(machine.cores(), machine.heapBytes() / HEAP_BYTES_PER_CORE));
    heapCaches(loader, machine.heapBytes());
    nativeMemory(loader, machine);
    loader.derive(
        "node.storage.open-files-max",
        Math.clamp(machine.openFilesMax() / 2, SMALL.openFilesMax(), 16_384));
    return loader;
  }

  /// More streams and in-flight entries make batches smaller, which helps only with spare cores.
  private static void parallelism(ConfigLoader<ServerConfig> loader, long cores) {
    loader.derive("router.connections-per-node", Math.clamp(cores / 4, 1, 8));
    loader.derive("node.peer.event-loops", Math.clamp(cores / 4, 1, 8));
    loader.derive("node.replica.entries-in-flight-max", cores >= 16 ? 2 : 1);
    long jobs =
        loader.derive(
            "node.storage.background-jobs", Math.clamp(cores / 2, SMALL.backgroundJobs(), 16));
    loader.derive(
        "node.storage.compaction-bytes-per-second",
        Math.max(jobs * 128 * MIB, SMALL.compactionBytesPerSecond()));
  }

  private static void heapCaches(ConfigLoader<ServerConfig> loader, long heapBytes) {
    loader.derive(
        "node.storage.recent-rows-bytes",
        Long.highestOneBit(Math.clamp(heapBytes / 16, SMALL.recentRowsBytes(), GIB)));
    loader.derive(
        "node.storage.scan-cache-bytes", Math.max(heapBytes / 16, SMALL.scanCacheBytes()));
  }

  private static void nativeMemory(ConfigLoader<ServerConfig> loader, Machine machine) {
    // Direct buffers, threads, compiled code and the page cache need the other 30%.
    long available = machine.memoryBytes() * 7 / 10 - machine.heapBytes();
    long wanted = Math.min(machine.heapBytes() * 2 / 5, available);
    long cache = loader.derive("node.storage.cache-bytes", Math.max(wanted, SMALL.cacheBytes()));
    String shardBuffer = "node.storage.shard-write-buffer-bytes";
    long share = Math.clamp(cache / 4, SMALL.writeBufferBytesMax(), 4 * GIB);
    long memtables =
        loader.derive(
            "node.storage.write-buffer-bytes-max", Math.max(share, loader.integer(shardBuffer)));
    loader.derive(shardBuffer, Math.clamp(memtables / 3, SMALL.shardWriteBufferBytes(), 64 * MIB));
  }
}
