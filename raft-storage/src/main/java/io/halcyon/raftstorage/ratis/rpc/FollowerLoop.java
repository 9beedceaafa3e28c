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
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Drives the log appenders of all groups that replicate to one node, on that node's event loop.
///
/// The appenders share one tick. On every fourth tick, a *beat*, the heartbeats of all groups are
/// sent in one frame. They also share one timer for their rounds. The tick runs only while there
/// are appenders. It fires at the same instants for all nodes, so a shared event loop wakes only
/// once.
final class FollowerLoop {
  private static final Logger log = LoggerFactory.getLogger(FollowerLoop.class);

  /// A heartbeat is due after this many ticks.
  private static final int TICKS_PER_BEAT = 4;

  /// Ticks also end backoffs, so they slow down less than heartbeats.
  private static final int TICK_SLOWDOWN_MAX = 8;

  private final BooleanSupplier connected;
  private final IntSupplier slowdown;
  private final PhysicalClock clock;
  private final ScheduledExecutorService loop;
  private final long tickMillis;
  private final long roundNanos;
  private final Set<PipelinedLogAppender> appenders = ConcurrentHashMap.newKeySet();
  private Set<PipelinedLogAppender> inRound = new LinkedHashSet<>();
  private @Nullable ScheduledFuture<?> tick;

  /// @param slowdown the slowdown that this node shares with the follower's
  FollowerLoop(
      BooleanSupplier connected,
      IntSupplier slowdown,
      PhysicalClock clock,
      ScheduledExecutorService loop,
      long tickMillis,
      Duration round) {
    this.connected = connected;
    this.slowdown = slowdown;
    this.clock = clock;
    this.loop = loop;
    this.tickMillis = tickMillis;
    this.roundNanos = round.toNanos();
  }

  int slowdown() {
    return slowdown.getAsInt();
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

  /// Lets every appender resume immediately. Runs on the event loop.
  void connected() {
    appenders.forEach(PipelinedLogAppender::onConnected);
  }

  /// Notifies the appender when the current round ends, and starts a round if none is in progress.
  /// Runs on the event loop.
  @SuppressWarnings("FutureReturnValueIgnored") // the loop's shutdown cancels it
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
    long number = Math.floorDiv(now + period / 2, period) + Math.min(TICK_SLOWDOWN_MAX, slowdown());
    tick = loop.schedule(() -> tick(number), number * period - now, TimeUnit.NANOSECONDS);
  }

  private void tick(long number) {
    tick = null;
    startTicking();
    boolean beat = number % TICKS_PER_BEAT == 0;
    // Send the heartbeats that fall due before the next tick or beat, except in its last quarter of
    // a tick.
    long slackMillis = (beat ? TICKS_PER_BEAT : 1) * tickMillis - tickMillis / 4;
    appenders.forEach(appender -> appender.onTick(slackMillis));
  }
}
