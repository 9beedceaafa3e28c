package io.halcyon.node;

import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.ClockProblem;
import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.node.identity.FileHlcBound;
import io.halcyon.node.identity.NodeDirectory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's clocks: the cluster time, the HLC on top of it, and the HLC's persisted bound. No
/// reading of the wall clock is used or persisted before it has been checked against other nodes.
///
/// Thread-safe.
final class NodeClock implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NodeClock.class);
  private static final long POLL_MILLIS = 100;

  /// Every start waits briefly; only a longer wait is logged.
  private static final Duration LOG_WAIT_AFTER = Duration.ofSeconds(5);

  private static final ClockProblem UNCHECKED =
      new ClockProblem(
          "the node waits to check its clock against a majority of the nodes",
          "start the other nodes, and see that their clocks agree (NTP)",
          true);

  private final GuardedClock time;
  private final FileHlcBound bound;
  private final HlcClock hybrid;
  private final CountDownLatch checked = new CountDownLatch(1);
  private volatile @Nullable ClockProblem waiting;

  NodeClock(PhysicalClock machine, ClockConfig config, NodeDirectory directory) throws IOException {
    this.time = new GuardedClock(machine, config, GuardedClock.STEP_DELAY);
    time.holdAt(0);
    this.bound = directory.hlcBound(time);
    time.holdAt(bound.reachedMillis());
    this.hybrid = new HlcClock(time, config, bound);
  }

  GuardedClock time() {
    return time;
  }

  HlcClock hybrid() {
    return hybrid;
  }

  /// Records that the time has been compared with that of the other nodes.
  void onCompared() {
    if (time.checked()) {
      checked.countDown();
    }
  }

  /// @throws UncheckedIOException if the disk write fails
  void keepBoundAhead() {
    bound.extend(hybrid.tick());
  }

  /// Waits until the time has been checked and has nearly reached the persisted bound, where the
  /// HLC starts. Before that, other nodes would reject this node's timestamps.
  void awaitUsable() throws InterruptedException {
    long since = time.monotonicNanos();
    String logged = "";
    for (ClockProblem why = obstacle(); why != null; why = obstacle()) {
      waiting = why;
      if (time.monotonicNanos() - since > LOG_WAIT_AFTER.toNanos()
          && !logged.equals(why.advice())) {
        logged = why.advice();
        log.atWarn().addKeyValue("advice", why.advice()).log(why.what());
      }
      CountDownLatch event = time.checked() ? new CountDownLatch(1) : checked;
      var _ = event.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
    waiting = null;
  }

  private @Nullable ClockProblem obstacle() {
    boolean known = time.checked();
    long latest = HlcTimestamp.millisOf(hybrid.peek());
    long lead = latest - (known ? time.millis() : time.reading().wallMillis());
    if (lead > LOG_WAIT_AFTER.toMillis()) {
      return new ClockProblem(
          "the node's stored clock bound is %s %s"
              .formatted(ClockProblem.offset(lead), known ? "the cluster time" : "its wall clock"),
          (known
                  ? ""
                  : "start the other nodes, and correct this machine's clock if it is behind; otherwise ")
              + "its clock was once ahead: wait until %s, or, if its shards have replicas on other nodes, empty its data directory, start it again and decommission its old id"
                  .formatted(Instant.ofEpochMilli(latest).truncatedTo(ChronoUnit.SECONDS)),
          true);
    }
    if (!known) {
      return UNCHECKED;
    }
    return lead > hybrid.config().maxOffset().toMillis() / 2
        ? new ClockProblem(
            "the node waits for the time to pass its stored clock bound",
            "it takes a few seconds",
            true)
        : null;
  }

  /// Returns the clock problem that blocks startup, or else any problem of the wall clock.
  Optional<ClockProblem> problem() {
    return Optional.ofNullable(waiting).or(time::problem);
  }

  @Override
  public void close() throws IOException {
    bound.close();
  }
}
