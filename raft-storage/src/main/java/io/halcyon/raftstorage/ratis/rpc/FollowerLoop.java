package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.core.hlc.PhysicalClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Drives the log appenders of all groups towards one node, on that node's event loop.
///
/// One tick for all of them, and every fourth is a *beat*, at which the heartbeats of all groups
/// leave in one frame; likewise one timer for their rounds. The tick runs only while there are
/// appenders, and at the same instants towards all nodes, which wakes their loop once.
final class FollowerLoop {
  private static final Logger log = LoggerFactory.getLogger(FollowerLoop.class);

  /// After so many ticks a heartbeat is due.
  private static final int TICKS_PER_BEAT = 4;

  private final BooleanSupplier connected;
  private final PhysicalClock clock;
  private final ScheduledExecutorService loop;
  private final long tickMillis;
  private final long roundNanos;
  private final Set<PipelinedLogAppender> appenders = ConcurrentHashMap.newKeySet();
  private Set<PipelinedLogAppender> inRound = new LinkedHashSet<>();
  private @Nullable ScheduledFuture<?> tick;

  FollowerLoop(
      BooleanSupplier connected,
      PhysicalClock clock,
      ScheduledExecutorService loop,
      long tickMillis,
      Duration round) {
    this.connected = connected;
    this.clock = clock;
    this.loop = loop;
    this.tickMillis = tickMillis;
    this.roundNanos = round.toNanos();
  }

  boolean isConnected() {
    return connected.getAsBoolean();
  }

  /// Any thread.
  void add(PipelinedLogAppender appender) {
    appenders.add(appender);
    execute(this::startTicking);
  }

  /// Any thread; returns at once.
  void remove(PipelinedLogAppender appender) {
    appenders.remove(appender);
  }

  /// Any thread; does nothing once the transport has been closed.
  void execute(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      log.atDebug().setCause(e).log("the transport is closed");
    }
  }

  void close() {
    appenders.clear();
  }

  /// On the loop: every appender may go on at once.
  void connected() {
    appenders.forEach(PipelinedLogAppender::onConnected);
  }

  /// On the loop: tells the appender when the round ends, which begins now unless one is under way.
  @SuppressWarnings("FutureReturnValueIgnored") // the loop's end cancels it
  void joinRound(PipelinedLogAppender appender) {
    if (inRound.add(appender) && inRound.size() == 1) {
      loop.schedule(this::endRound, roundNanos, TimeUnit.NANOSECONDS);
    }
  }

  private void endRound() {
    List<PipelinedLogAppender> due = new ArrayList<>(inRound);
    inRound = new LinkedHashSet<>();
    due.forEach(PipelinedLogAppender::onRoundEnd);
  }

  private void startTicking() {
    if (tick != null || appenders.isEmpty()) {
      return;
    }
    long period = TimeUnit.MILLISECONDS.toNanos(tickMillis);
    long now = clock.monotonicNanos();
    long number = Math.floorDiv(now + period / 2, period) + 1;
    tick = loop.schedule(() -> tick(number), number * period - now, TimeUnit.NANOSECONDS);
  }

  private void tick(long number) {
    tick = null;
    startTicking();
    boolean beat = number % TICKS_PER_BEAT == 0;
    // Each takes what falls due before the next of its kind; a quarter of a tick is not worth it.
    long slackMillis = (beat ? TICKS_PER_BEAT : 1) * tickMillis - tickMillis / 4;
    appenders.forEach(appender -> appender.onTick(slackMillis));
  }
}
