package io.halcyon.router.feed.sink;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.FeedEvent;
import io.halcyon.proto.v1.FollowResponse;
import java.io.IOException;
import java.time.Duration;

/// Divides a feed into files or Kafka transactions. Each portion ends with a resolved timestamp, so
/// that no transaction spans two. Only the initial scan, which may be of any size, is cut anywhere.
/// Owned by one thread.
public final class FeedSegmenter {
  private static final long PORTION_BYTES = 64L << 20;

  private final FeedSink sink;
  private final long portionNanos;
  private long begun = SystemClock.INSTANCE.monotonicNanos();

  /// @param time how long to write to one portion
  public FeedSegmenter(FeedSink sink, Duration time) {
    this.sink = sink;
    this.portionNanos = time.toNanos();
  }

  /// Writes a batch, and returns whether it ends a portion. The caller then calls {@link #commit},
  /// as it does after the last batch.
  public boolean write(FollowResponse batch) throws IOException {
    for (FeedEvent event : batch.getEventsList()) {
      sink.write(event);
    }
    boolean old = SystemClock.INSTANCE.monotonicNanos() - begun >= portionNanos;
    boolean large = sink.bytes() >= PORTION_BYTES;
    return sink.position().isEmpty() || ((old || large) && (batch.getResolvedTimestamp() != 0 || isScan(batch)));
  }

  private static boolean isScan(FollowResponse batch) {
    return batch.getEventsCount() > 0
        && batch.getEventsList().getLast().getOperation() == FeedEvent.Operation.READ;
  }

  /// Commits the portion that ends with a batch, and returns its size in bytes.
  public long commit(FollowResponse batch) throws IOException {
    if (sink.bytes() > 0 && batch.getResolvedTimestamp() != 0) {
      sink.write(FeedLines.resolved(batch));
    }
    long bytes = sink.bytes();
    sink.advance(batch.getPosition());
    begun = SystemClock.INSTANCE.monotonicNanos();
    return bytes;
  }
}
