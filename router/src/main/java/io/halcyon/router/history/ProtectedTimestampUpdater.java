package io.halcyon.router.history;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.HistoryHold;
import io.halcyon.proto.v1.HoldHistoryRequest;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Maintains this router's protected timestamp in the cluster state, at or below its oldest read
/// and the request of its oldest long transaction.
///
/// Every change of that state is sent to all processes. The timestamp is therefore lowered at once,
/// but raised or released only at a renewal, or when a backup has finished. It stays in place when
/// the router stops, because backups and feeds resume on another router.
///
/// Thread-safe; runs on its own thread.
public final class ProtectedTimestampUpdater implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ProtectedTimestampUpdater.class);
  private static final long POLL_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  /// A fifth of the lifetime of a protected timestamp record.
  private static final long RENEW_NANOS_MAX = Duration.ofMinutes(2).toNanos();

  private static final int AGES_PER_RENEWAL = 4;

  private final ProtectedTimestamps protectedTimestamps;
  private final HoldHistoryRequest requestTemplate;
  private final Supplier<ClusterState> state;
  private final Consumer<HoldHistoryRequest> cluster;
  private final PhysicalClock clock;
  private final CountDownLatch closed = new CountDownLatch(1);

  // Owned by the background thread.
  private long publishedNanos;
  private boolean failing;
  private boolean backupFinished;

  /// @param requestTemplate identifies the router
  /// @param state supplies the router's cached cluster state
  /// @param cluster updates the protected timestamp; blocks, and may throw {@link HalcyonException}
  public ProtectedTimestampUpdater(
      ProtectedTimestamps protectedTimestamps,
      HoldHistoryRequest requestTemplate,
      Supplier<ClusterState> state,
      Consumer<HoldHistoryRequest> cluster,
      PhysicalClock clock) {
    this.protectedTimestamps = protectedTimestamps;
    this.requestTemplate = requestTemplate;
    this.state = state;
    this.cluster = cluster;
    this.clock = clock;
    this.publishedNanos = clock.monotonicNanos();
  }

  public void start() {
    Thread.ofVirtual().name("halcyon-history").start(this::run);
  }

  private void run() {
    long pause = Math.min(POLL_NANOS_MAX, protectedTimestamps.age().toNanos());
    try {
      while (!closed.await(pause, TimeUnit.NANOSECONDS)) {
        reconcile();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Reconciles against the cluster state, not against the last update sent: an update that seemed
  /// lost may take effect after a later one.
  void reconcile() {
    ClusterState current = state.get();
    backupFinished |= protectedTimestamps.releaseFinished(current.getHistory().getBackupsList());
    long request = protectedTimestamps.oldestRequest().orElse(0);
    // A record without a timestamp would be released.
    long wanted = protectedTimestamps.oldest().orElse(HlcTimestamp.packMillis(request));
    HistoryHold held =
        current.getHoldsList().stream()
            .filter(hold -> hold.getId() == requestTemplate.getId())
            .findAny()
            .orElse(HistoryHold.getDefaultInstance());
    long now = clock.monotonicNanos();
    long renewal =
        Math.min(RENEW_NANOS_MAX, AGES_PER_RENEWAL * protectedTimestamps.age().toNanos());
    boolean lacking =
        isUnprotected(held.getTimestamp(), wanted)
            || isUnprotected(held.getRequestMillis(), request);
    if (lacking
        || (held.getTimestamp() != 0 && (backupFinished || now - publishedNanos >= renewal))) {
      publish(wanted, request, now);
    }
  }

  private static boolean isUnprotected(long held, long wanted) {
    return wanted != 0 && (held == 0 || wanted < held);
  }

  private void publish(long timestamp, long requestMillis, long now) {
    try {
      cluster.accept(
          requestTemplate.toBuilder()
              .setTimestamp(timestamp)
              .setRequestMillis(requestMillis)
              .build());
      publishedNanos = now;
      failing = false;
      backupFinished = false;
    } catch (HalcyonException e) {
      if (!failing && closed.getCount() > 0) {
        log.atWarn()
            .addKeyValue("problem", e.failure().message())
            .log("old versions could not be held for long reads; trying on");
      }
      failing = true;
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
