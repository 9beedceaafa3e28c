package io.halcyon.router.subscription;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Notices that a partition has healed while a stream's connection is still in TCP's backoff.
///
/// A source answers each status report, unless it is busy. So silence only starts attempts to
/// connect to it. Once one of them has failed and a later one succeeds, a reset reaches the source
/// and frees the slot. An earlier reset would be lost. Not thread-safe.
final class HealingDetector {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(2);
  private static final Duration REDIAL = Duration.ofMillis(200);

  private final LongSupplier received;
  private final BooleanSupplier connects;
  private long heard;
  private boolean cut;

  /// @param received counts the bytes that have arrived
  /// @param connects makes one attempt to connect
  HealingDetector(LongSupplier received, BooleanSupplier connects) {
    this.received = received;
    this.connects = connects;
    this.heard = received.getAsLong();
  }

  /// Returns how long to wait before the next check.
  Duration pause() {
    return cut ? REDIAL : SILENCE_MAX;
  }

  /// Returns whether the connection should be reset now.
  boolean check() {
    if (received.getAsLong() != heard) {
      heard = received.getAsLong();
      cut = false;
      return false;
    }
    if (connects.getAsBoolean()) {
      return cut && received.getAsLong() == heard;
    }
    cut = true;
    return false;
  }
}
