package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;

/// The result of an atomic batch of writes.
///
/// @param timestamp the commit timestamp of all writes
/// @param shards the number of shards written
public record BatchResult(HlcTimestamp timestamp, int shards) {}
