package io.halcyon.node.replica;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.concurrent.TimeUnit;

/// How far behind its clock a leader that serves transactions closes timestamps
/// (docs/internals/two-phase-commit.md#contention).
///
/// A transaction that has begun below what is closed must commit later than it has read, and loses
/// if any of that has changed. So closing is prompt only while somebody needs it: a watch, a
/// backup, or reads at followers.
///
/// Thread-safe.
final class Closing {
  static final long PROMPT_LAG = HlcTimestamp.packMillis(50);
  static final long LAG = HlcTimestamp.packMillis(5_000);

  /// Longer than a watch lets pass between two questions.
  private static final long WANTED_NANOS = TimeUnit.SECONDS.toNanos(10);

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
}
