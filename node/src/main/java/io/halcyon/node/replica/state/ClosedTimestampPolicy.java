package io.halcyon.node.replica.state;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.concurrent.TimeUnit;

/// Decides how far the closed timestamp lags behind the clock of a leader
/// (docs/internals/two-phase-commit.md#contention).
///
/// A transaction that began below the closed timestamp must commit above its read timestamp, and
/// gets a serialization failure if anything that it read has changed. So closing is *prompt*, with
/// a short lag, only while a watch, a backup or key-value follower reads need it. SQL follower
/// reads specify the lag that they allow. Single operations need no lag, so prompt closing has none
/// on a shard where no transaction has written lately.
///
/// Thread-safe.
public final class ClosedTimestampPolicy {
  public static final long PROMPT_LAG = HlcTimestamp.packMillis(50);
  static final long LAG = HlcTimestamp.packMillis(5_000);

  /// How long a request for a short lag lasts. Longer than the interval between a watch's polls.
  private static final long REQUEST_LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long PUBLISHED_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long INTERVAL_MILLIS_MIN = 100;

  /// An entry closes only what the bound of an earlier one covers, which leads by a second.
  private static final long INTERVAL_MILLIS_MAX = 500;

  /// A snapshot's age must cover the lag, one interval, and the time until followers learn of the
  /// entry's commit.
  private static final int PARTS_OF_AGE = 4;

  // The smallest snapshot age that follower reads request; 0 for none. Written under the lock.
  private volatile int ageMillis;
  private long ageRequestedNanos;
  private long followerReadsRequestedNanos;

  private volatile long promptRequestedNanos;
  private volatile boolean promptEverRequested;
  private volatile long transactionNanos;
  private volatile boolean hadTransaction;

  /// Records a transaction's request other than a read.
  public void onWritingTransaction(long nowNanos) {
    transactionNanos = nowNanos;
    hadTransaction = true;
  }

  /// Requests prompt closing for the next few seconds.
  public void requestPrompt(long nowNanos) {
    promptRequestedNanos = nowNanos;
    promptEverRequested = true;
  }

  public boolean isPrompt(long nowNanos) {
    return promptEverRequested && nowNanos - promptRequestedNanos < REQUEST_LIFETIME_NANOS;
  }

  /// Returns the lag, as a packed timestamp.
  public long lag(long nowNanos) {
    if (isPrompt(nowNanos)) {
      return hadTransaction && nowNanos - transactionNanos < REQUEST_LIFETIME_NANOS
          ? PROMPT_LAG
          : 0;
    }
    int age = ageMillis;
    return age == 0
        ? LAG
        : Math.clamp(HlcTimestamp.packMillis(age / PARTS_OF_AGE), PROMPT_LAG, LAG);
  }

  /// Records that follower reads request snapshots of the given age.
  ///
  /// @return whether the caller must start publishing closed timestamps
  public synchronized boolean requestFollowerReads(int wantedMillis, long nowNanos) {
    boolean first = ageMillis == 0;
    if (first
        || wantedMillis <= ageMillis
        || nowNanos - ageRequestedNanos > REQUEST_LIFETIME_NANOS) {
      ageMillis = Math.max(1, wantedMillis);
      ageRequestedNanos = nowNanos;
    }
    followerReadsRequestedNanos = nowNanos;
    return first;
  }

  /// Returns the nanoseconds until the next publication; 0 if publishing has to stop.
  public synchronized long nextPublication(long nowNanos) {
    if (nowNanos - followerReadsRequestedNanos > PUBLISHED_NANOS) {
      ageMillis = 0;
      return 0;
    }
    return TimeUnit.MILLISECONDS.toNanos(
        Math.clamp(ageMillis / PARTS_OF_AGE, INTERVAL_MILLIS_MIN, INTERVAL_MILLIS_MAX));
  }
}
