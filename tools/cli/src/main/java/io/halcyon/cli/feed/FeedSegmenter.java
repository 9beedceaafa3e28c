package io.halcyon.cli.feed;

import io.halcyon.client.Feed;
import io.halcyon.client.FeedBatch;
import io.halcyon.client.FeedEvent;
import io.halcyon.core.hlc.SystemClock;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Divides a feed into files or Kafka transactions. Each portion ends with a resolved timestamp, so
/// that no transaction spans two. Only the initial scan, which may be of any size, is cut anywhere.
/// Owned by one thread.
final class FeedSegmenter {
  private static final long PORTION_BYTES = 64L << 20;

  private final FeedSink sink;
  private final long portionNanos;
  private final Consumer<FeedBatch> committed;
  private long begun = SystemClock.INSTANCE.monotonicNanos();

  /// @param time how long to write to one portion
  /// @param committed receives the last batch of each portion
  FeedSegmenter(FeedSink sink, Duration time, Consumer<FeedBatch> committed) {
    this.committed = committed;
    this.sink = sink;
    this.portionNanos = time.toNanos();
  }

  /// Writes until the feed ends or `isOver` accepts a batch.
  void run(Feed feed, Predicate<FeedBatch> isOver) throws IOException {
    Optional<FeedBatch> next = feed.next();
    while (next.isPresent()) {
      FeedBatch batch = next.get();
      for (FeedEvent event : batch.events()) {
        sink.write(event);
      }
      boolean over = isOver.test(batch);
      if (sink.position().isEmpty() || over || isFull(batch)) {
        end(batch);
      }
      if (over) {
        return;
      }
      next = feed.next();
    }
  }

  private boolean isFull(FeedBatch batch) {
    boolean old = SystemClock.INSTANCE.monotonicNanos() - begun >= portionNanos;
    boolean large = sink.bytes() >= PORTION_BYTES;
    return (old || large) && (batch.resolved().isPresent() || isScan(batch));
  }

  private static boolean isScan(FeedBatch batch) {
    return !batch.events().isEmpty()
        && batch.events().getLast().operation() == FeedEvent.Operation.READ;
  }

  private void end(FeedBatch batch) throws IOException {
    if (sink.bytes() > 0 && batch.resolved().isPresent()) {
      sink.write(FeedLines.json(batch.resolved().get(), batch));
    }
    sink.advance(batch.position());
    committed.accept(batch);
    begun = SystemClock.INSTANCE.monotonicNanos();
  }
}
