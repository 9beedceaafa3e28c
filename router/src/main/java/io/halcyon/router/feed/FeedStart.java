package io.halcyon.router.feed;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.dispatch.BlockingShardClient;
import io.halcyon.router.watch.Cursor;
import io.halcyon.router.watch.Watch;
import io.halcyon.router.watch.WatchSink;
import io.halcyon.router.watch.WatchTarget;
import io.halcyon.router.watch.Watches;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Fixes the start of a feed from now. Until the shards have closed that timestamp, an open
/// transaction or a leader with a slow clock could commit below it, and be missing from the feed.
final class FeedStart implements WatchSink {
  private static final int PROGRESS_MILLIS = 20;
  private static final Duration WAIT_MAX = Duration.ofSeconds(30);

  private final long timestamp;
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  private FeedStart(long timestamp) {
    this.timestamp = timestamp;
  }

  /// Blocks until no shard of the prefixes accepts a commit at or below a timestamp.
  ///
  /// @throws HalcyonException if a shard does not confirm that in time
  static void awaitClosed(Watches watches, List<ByteString> prefixes, long timestamp) {
    FeedStart start = new FeedStart(timestamp);
    Watch watch =
        watches.open(WatchTarget.feed(prefixes, Cursor.after(timestamp), PROGRESS_MILLIS), start);
    watch.start();
    try {
      if (!BlockingShardClient.await(
          start.closed.completeOnTimeout(false, WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS))) {
        throw new HalcyonException(
            new Failure.Unavailable("the shards have not confirmed the start of the feed"));
      }
    } finally {
      watch.cancel();
    }
  }

  @Override
  public boolean wantsOnlyProgress() {
    return true;
  }

  @Override
  public Purpose purpose() {
    return Purpose.FEED;
  }

  @Override
  public boolean ready() {
    return true;
  }

  @Override
  public void send(WatchResponse message) {
    if (message.getResolvedTimestamp() > timestamp) {
      closed.complete(true);
    }
  }

  @Override
  public void end(Failure failure) {
    closed.completeExceptionally(new HalcyonException(failure));
  }
}
