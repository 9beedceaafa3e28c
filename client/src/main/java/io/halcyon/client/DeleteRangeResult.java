package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.List;

/// What the deletion of a key or a range with [WriteOptions] came to.
///
/// @param deleted how many keys there were
/// @param previous their pairs in key order, if those were asked for
public record DeleteRangeResult(HlcTimestamp timestamp, long deleted, List<Entry> previous) {
  public DeleteRangeResult {
    previous = List.copyOf(previous);
  }
}
