package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.List;
import java.util.Optional;

/// A batch of changes from a change feed.
///
/// @param events the changes, in timestamp order
/// @param resolved the resolved timestamp: this batch and earlier ones contain every change
///   committed at or below it, and none above it. Empty if the batch ends inside a transaction or
///   the initial scan
/// @param position the position from which a feed of the same tables and keys resumes after this
///   batch
/// @param ended whether this is the last batch, because all the feed's tables were dropped
public record FeedBatch(
    List<FeedEvent> events, Optional<HlcTimestamp> resolved, String position, boolean ended) {
  public FeedBatch {
    events = List.copyOf(events);
  }
}
