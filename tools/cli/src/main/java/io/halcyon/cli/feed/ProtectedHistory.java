package io.halcyon.cli.feed;

import io.halcyon.client.Feed;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Protects the MVCC history after a sink's committed position from garbage collection while that
/// position is stalled.
///
/// A router protects the timestamp of every feed message that it sends for ten minutes. A
/// background thread therefore periodically opens a feed at the position and reads one message.
///
/// Thread-safe.
final class ProtectedHistory implements AutoCloseable {
  /// How far back the cluster protects history.
  static final Duration AGE_MAX = Duration.ofDays(1);

  private static final Logger log = LoggerFactory.getLogger(ProtectedHistory.class);
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration RENEWAL_MAX = Duration.ofMinutes(1);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);

  /// @param position null until the sink has reported its position
  private record Committed(@Nullable String position, long sinceNanos) {}

  private final HalcyonClient client;
  private final FeedSpec spec;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile Committed committed = new Committed(null, now());

  /// The timestamp that is protected while the position is unknown. Owned by the renewing thread.
  private long oldest;

  private ProtectedHistory(HalcyonClient client, FeedSpec spec) {
    this.client = client;
    this.spec = spec;
  }

  static ProtectedHistory start(HalcyonClient client, FeedSpec spec) {
    ProtectedHistory history = new ProtectedHistory(client, spec);
    Thread.ofVirtual().name("halcyon-feed-history").start(history::run);
    return history;
  }

  private static long now() {
    return SystemClock.INSTANCE.monotonicNanos();
  }

  /// Moves the protection to the history after a new position.
  void after(String position) {
    if (!position.equals(committed.position())) {
      committed = new Committed(position, now());
    }
  }

  /// Renews the protection each time the position's age has grown by half, which works for any GC
  /// window.
  private void run() {
    long normalNanos = spec.progress().plus(TICK).toNanos();
    long renewedNanos = now();
    try {
      while (!closed.await(TICK.toNanos(), TimeUnit.NANOSECONDS)) {
        Committed current = committed;
        long ageNanos = now() - current.sinceNanos();
        long intervalNanos = Math.min(ageNanos / 3, RENEWAL_MAX.toNanos());
        if (ageNanos > Math.min(normalNanos, RENEWAL_MAX.toNanos())
            && now() - renewedNanos >= intervalNanos) {
          renewedNanos = now();
          renew(current.position());
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void renew(@Nullable String position) {
    try {
      if (position == null) {
        protectAllThatIsLeft();
      } else {
        var _ = open(spec.from(position));
      }
    } catch (HalcyonException e) {
      if (closed.getCount() > 0) {
        log.atWarn()
            .addKeyValue("problem", e.failure().message())
            .log("the feed's history could not be protected");
      }
    }
  }

  /// Protects all remaining history, because the sink has not yet reported its position. Finds the
  /// oldest timestamp at which a feed can start by binary search.
  private void protectAllThatIsLeft() {
    if (oldest > 0 && startsAt(oldest)) {
      return;
    }
    long possible = open(FeedSpec.of(spec.tables(), spec.keyPrefixes())).packed();
    long impossible = possible - HlcTimestamp.packMillis(AGE_MAX.toMillis());
    while (possible - impossible > 1) {
      long middle = impossible + (possible - impossible) / 2;
      if (startsAt(middle)) {
        possible = middle;
      } else {
        impossible = middle;
      }
    }
    oldest = possible;
  }

  private boolean startsAt(long packed) {
    HlcTimestamp start = new HlcTimestamp(packed);
    try {
      var _ = open(FeedSpec.of(spec.tables(), spec.keyPrefixes()).after(start));
      return true;
    } catch (HalcyonException e) {
      // The history is gone, or a table or a privilege did not exist yet.
      if (e.failure() instanceof Failure.OutOfRange
          || e.failure() instanceof Failure.Invalid
          || e.failure() instanceof Failure.Denied) {
        return false;
      }
      throw e;
    }
  }

  /// Reads the first message of a feed, and returns the cluster's time.
  private HlcTimestamp open(FeedSpec at) {
    try (Feed feed = client.feed(at)) {
      var _ = feed.poll(ANSWER_TIMEOUT);
      return feed.openedAt()
          .orElseThrow(() -> new HalcyonException(new Failure.Unavailable("no router answered")));
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
