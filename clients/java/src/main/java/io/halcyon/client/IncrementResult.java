package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;

/// The result of an increment.
///
/// @param value the value after the increment
public record IncrementResult(long value, HlcTimestamp timestamp) {}
