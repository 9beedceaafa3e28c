package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.Optional;

/// The result of reading a key.
///
/// @param readTimestamp the snapshot timestamp; another read at this timestamp returns the same
///   result
public record GetResult(Optional<Entry> entry, HlcTimestamp readTimestamp) {}
