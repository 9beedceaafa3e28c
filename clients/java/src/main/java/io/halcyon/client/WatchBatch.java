package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.List;

/// A batch of changes from a watch.
///
/// @param events the changes in timestamp order; empty in a progress notification. Changes with the
///   same timestamp are always in the same batch
/// @param resolved the resolved timestamp: all changes at or below it have been delivered. A new
///   watch can resume from it
public record WatchBatch(List<WatchEvent> events, HlcTimestamp resolved) {
  public WatchBatch {
    events = List.copyOf(events);
  }
}
