package io.halcyon.rpc;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.load.AdaptiveTimeout;
import io.halcyon.core.load.BackgroundTimer;
import io.netty.channel.EventLoop;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Detects an unresponsive peer that is paused, partitioned or hung. gRPC's own keepalive takes at
/// least 15 s.
///
/// The timeout is divided into thirds. The peer is pinged after each third in which nothing was
/// received, and is considered dead after three such thirds in a row. Counting thirds instead of
/// measuring time keeps a pause of this process from being blamed on the peer. The timeout grows
/// for a peer that has recently answered its pings late, and while this process lacks CPU.
///
/// Owned by the event loop.
final class KeepAliveMonitor {
  private static final int THIRDS = 3;

  private final EventLoop loop;
  private final long thirdNanos;
  private final AdaptiveTimeout timeout;
  private final Runnable ping;
  private final Runnable onTimeout;
  private @Nullable BackgroundTimer timer;
  private boolean heard;
  private int silentThirds;
  private long pingedNanos;

  KeepAliveMonitor(EventLoop loop, Duration silenceMax, Runnable ping, Runnable onTimeout) {
    this.loop = loop;
    this.thirdNanos = silenceMax.toNanos() / THIRDS;
    this.timeout = new AdaptiveTimeout(THIRDS * thirdNanos);
    this.ping = ping;
    this.onTimeout = onTimeout;
  }

  void start() {
    stop();
    heard = true;
    silentThirds = 0;
    timer =
        BackgroundTimer.start(
            loop::schedule,
            Duration.ofNanos(thirdNanos),
            SystemClock.INSTANCE::slowdown,
            this::tick);
  }

  /// Records that a message was received.
  void onReceived() {
    if (!heard && silentThirds > 0) {
      long now = SystemClock.INSTANCE.monotonicNanos();
      timeout.observe(now - pingedNanos, now);
    }
    heard = true;
  }

  void stop() {
    if (timer != null) {
      timer.close();
      timer = null;
    }
  }

  private void tick() {
    if (heard) {
      heard = false;
      silentThirds = 0;
      return;
    }
    long now = SystemClock.INSTANCE.monotonicNanos();
    if (++silentThirds == 1) {
      pingedNanos = now;
    }
    // The first third passed before the first ping.
    long silentNanos = now - pingedNanos + thirdNanos;
    if (silentThirds >= THIRDS && silentNanos >= SystemClock.INSTANCE.stretch(timeout.nanos(now))) {
      onTimeout.run();
    } else {
      ping.run();
    }
  }
}
