package io.halcyon.node.replica;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.concurrent.TimeUnit;

/// How far behind its clock a leader that serves transactions closes timestamps
/// (docs/internals/two-phase-commit.md#contention).
///
/// A transaction that has begun below what is closed must commit later than it has read, and loses
/// if any of that has changed. So closing is prompt only while somebody needs it: a watch, a
/// backup, or key-value reads at followers. SQL's follower reads say how much lag they allow.
///
/// Thread-safe.
final class Closing {
  static final long PROMPT_LAG = HlcTimestamp.packMillis(50);
  static final long LAG = HlcTimestamp.packMillis(5_000);

  /// Longer than a watch lets pass between two questions.
  private static final long WANTED_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long PUBLISHED_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long INTERVAL_MILLIS_MIN = 100;

  /// An entry closes only what the bound of an earlier one covers, which leads by a second.
  private static final long INTERVAL_MILLIS_MAX = 500;

  /// A snapshot's age must cover the lag, an interval, and the news of the entry's commit.
  private static final int PARTS_OF_AGE = 4;

  // The least age of the snapshots that followers are asked for; 0 for none. Set under the lock.
  private volatile int ageMillis;
  private long ageWantedNanos;
  private long followersWantedNanos;

  private volatile long wantedNanos;
  private volatile boolean everWanted;

  /// Takes note that somebody needs it prompt.
  void want(long nowNanos) {
    wantedNanos = nowNanos;
    everWanted = true;
  }

  boolean prompt(long nowNanos) {
    return everWanted && nowNanos - wantedNanos < WANTED_NANOS;
  }

  /// Returns the lag unless closing is prompt, as a packed timestamp.
  long lag() {
    int age = ageMillis;
    return age == 0
        ? LAG
        : Math.clamp(HlcTimestamp.packMillis(age / PARTS_OF_AGE), PROMPT_LAG, LAG);
  }

  /// Takes note that followers are asked for snapshots of an age.
  ///
  /// @return whether the caller has to start publishing closed timestamps
  synchronized boolean wantAtFollowers(int wantedMillis, long nowNanos) {
    boolean first = ageMillis == 0;
    if (first || wantedMillis <= ageMillis || nowNanos - ageWantedNanos > WANTED_NANOS) {
      ageMillis = Math.max(1, wantedMillis);
      ageWantedNanos = nowNanos;
    }
    followersWantedNanos = nowNanos;
    return first;
  }

  /// Returns the nanoseconds until the next publication; 0 if publishing has to stop.
  synchronized long nextPublication(long nowNanos) {
    if (nowNanos - followersWantedNanos > PUBLISHED_NANOS) {
      ageMillis = 0;
      return 0;
    }
    return TimeUnit.MILLISECONDS.toNanos(
        Math.clamp(ageMillis / PARTS_OF_AGE, INTERVAL_MILLIS_MIN, INTERVAL_MILLIS_MAX));
  }
}
