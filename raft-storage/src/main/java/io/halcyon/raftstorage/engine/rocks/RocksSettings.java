package io.halcyon.raftstorage.engine.rocks;

/// The settings that RocksDB itself needs. The node's settings under `node.storage` implement and
/// document them.
public interface RocksSettings {
  long cacheBytes();

  long writeBufferBytesMax();

  long shardWriteBufferBytes();

  long compactionBytesPerSecond();

  int backgroundJobs();

  int openFilesMax();

  boolean statistics();
}
