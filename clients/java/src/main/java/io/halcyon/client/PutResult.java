package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.Optional;

/// The result of a put with [WriteOptions].
///
/// @param previous the replaced entry; empty if the key was absent or the entry was not requested
public record PutResult(HlcTimestamp timestamp, Optional<Entry> previous) {}
