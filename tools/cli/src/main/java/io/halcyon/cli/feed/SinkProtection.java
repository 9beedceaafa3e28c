package io.halcyon.cli.feed;

import io.halcyon.client.FeedBatch;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.router.feed.sink.FeedSink;
import java.util.function.Consumer;

/// Maintains a named protected timestamp at a sink's committed position, so that the feed can
/// resume long after the command has exited. The protected timestamp may lag behind the sink, which
/// only retains more history.
///
/// Not thread-safe.
final class SinkProtection implements AutoCloseable {
  private final HalcyonClient client;
  private final String name;
  private final boolean export;
  private final Consumer<String> messages;
  private long dueNanos = SystemClock.INSTANCE.monotonicNanos();
  private String position = "";
  private boolean behind;
  private boolean ended;

  /// @param export whether the feed has an end
  /// @param messages receives messages for the operator
  SinkProtection(HalcyonClient client, String name, boolean export, Consumer<String> messages) {
    this.client = client;
    this.name = name;
    this.export = export;
    this.messages = messages;
  }

  /// Called after the sink has committed a batch.
  void committed(FeedBatch batch) {
    position = batch.position();
    behind = true;
    ended = batch.ended();
    long now = SystemClock.INSTANCE.monotonicNanos();
    if (now - dueNanos >= 0) {
      dueNanos = now + FeedSink.PROTECTION_INTERVAL.toNanos();
      try {
        move(false);
      } catch (HalcyonException e) {
        messages.accept("warning: the feed's position was not protected: " + e.failure().message());
      }
    }
  }

  private void move(boolean finished) {
    if (ended) {
      client.releaseFeed(name);
    } else if (finished) {
      client.protectFinishedExport(name, position);
    } else {
      client.protectFeed(name, position);
    }
    behind = false;
  }

  /// @throws HalcyonException if the next run might not find its history
  @Override
  public void close() {
    if (behind || (export && !position.isEmpty())) {
      try {
        move(export);
      } catch (HalcyonException e) {
        messages.accept("the feed's last position was written, but not protected");
        throw e;
      }
    }
  }
}
