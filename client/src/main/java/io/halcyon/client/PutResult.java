package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.Optional;

/// What a put with [WriteOptions] came to.
///
/// @param previous empty if the key was absent, or it was not asked for
public record PutResult(HlcTimestamp timestamp, Optional<Entry> previous) {}
