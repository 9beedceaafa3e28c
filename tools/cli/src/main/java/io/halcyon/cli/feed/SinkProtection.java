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
  private final Consumer<String> messages;
  private long dueNanos = SystemClock.INSTANCE.monotonicNanos();
  private String unprotected = "";
  private boolean ended;

  /// @param messages receives messages for the operator
  SinkProtection(HalcyonClient client, String name, Consumer<String> messages) {
    this.client = client;
    this.name = name;
    this.messages = messages;
  }

  /// Called after the sink has committed a batch.
  void committed(FeedBatch batch) {
    unprotected = batch.position();
    ended = batch.ended();
    long now = SystemClock.INSTANCE.monotonicNanos();
    if (now - dueNanos >= 0) {
      dueNanos = now + FeedSink.PROTECTION_INTERVAL.toNanos();
      move();
    }
  }

  private void move() {
    try {
      if (ended) {
        client.releaseFeed(name);
      } else {
        client.protectFeed(name, unprotected);
      }
      unprotected = "";
    } catch (HalcyonException e) {
      messages.accept("warning: the feed's position was not protected: " + e.failure().message());
    }
  }

  @Override
  public void close() {
    if (!unprotected.isEmpty()) {
      move();
    }
  }
}
