package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;

/// The result of deleting a key.
///
/// @param existed whether the key existed
public record DeleteResult(boolean existed, HlcTimestamp timestamp) {}
