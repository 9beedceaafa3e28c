package io.halcyon.raftstorage.ratis.rpc;

/// The backoff of one follower's appends: the number of ticks for which it gets only heartbeats
/// after an error. Owned by the follower's event loop.
final class AppendBackoff {
  private static final int TICKS_MAX = 8;

  /// Finding the index at which two logs match takes several rejections.
  private static final int QUICK_RETRIES = 10;

  private int errors;
  private int ticks;

  boolean isActive() {
    return ticks > 0;
  }

  void tick() {
    ticks = Math.max(0, ticks - 1);
  }

  void succeeded() {
    errors = 0;
  }

  void connected() {
    errors = 0;
    ticks = 0;
  }

  /// Records that the follower rejected an append. This never extends a backoff, because heartbeats
  /// continue during one and are rejected until the delayed entries have been sent.
  void rejected() {
    errors++;
    if (errors > QUICK_RETRIES && !isActive()) {
      ticks = Math.min(errors - QUICK_RETRIES, TICKS_MAX);
    }
  }

  /// Records that an append got no response.
  void failed() {
    errors++;
    ticks = Math.min(errors, TICKS_MAX);
  }

  void backOffBriefly() {
    ticks = Math.max(ticks, 1);
  }

  void backOffLongest() {
    ticks = TICKS_MAX;
  }
}
