package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.List;

/// The result of deleting a range, or of deleting a key with [WriteOptions].
///
/// @param deleted the number of keys deleted
/// @param previous the deleted entries in key order; empty unless requested
public record DeleteRangeResult(HlcTimestamp timestamp, long deleted, List<Entry> previous) {
  public DeleteRangeResult {
    previous = List.copyOf(previous);
  }
}
