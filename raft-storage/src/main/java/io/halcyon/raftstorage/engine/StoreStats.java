package io.halcyon.raftstorage.engine;

/// The statistics of one store. Key counts and sizes are RocksDB's estimates.
public record StoreStats(
    long keys,
    long liveBytes,
    long sstBytes,
    long memtableBytes,
    long historyBytes,
    long appliedIndex,
    long durableIndex,
    long gcHorizon) {}
