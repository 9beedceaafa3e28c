package io.halcyon.rpc;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Detects an unresponsive peer that is paused, partitioned or hung. gRPC's own keepalive takes at
/// least 15 s.
///
/// The timeout is divided into thirds. The peer is pinged after each third in which nothing was
/// received, and is considered dead after three such thirds in a row. Counting thirds instead of
/// measuring time keeps a pause of this process from being blamed on the peer.
///
/// Owned by the event loop.
final class KeepAliveMonitor {
  private static final int THIRDS = 3;

  private final EventLoop loop;
  private final long thirdNanos;
  private final Runnable ping;
  private final Runnable onTimeout;
  private @Nullable ScheduledFuture<?> timer;
  private boolean heard;
  private int silentThirds;

  KeepAliveMonitor(EventLoop loop, Duration silenceMax, Runnable ping, Runnable onTimeout) {
    this.loop = loop;
    this.thirdNanos = silenceMax.toNanos() / THIRDS;
    this.ping = ping;
    this.onTimeout = onTimeout;
  }

  void start() {
    stop();
    heard = true;
    silentThirds = 0;
    timer = loop.scheduleWithFixedDelay(this::tick, thirdNanos, thirdNanos, TimeUnit.NANOSECONDS);
  }

  /// Records that a message was received.
  void onReceived() {
    heard = true;
  }

  void stop() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  private void tick() {
    if (heard) {
      heard = false;
      silentThirds = 0;
    } else if (++silentThirds >= THIRDS) {
      onTimeout.run();
    } else {
      ping.run();
    }
  }
}
