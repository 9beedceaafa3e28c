package io.halcyon.raftstorage.ratis.rpc;

/// For how many ticks a follower gets nothing but heartbeats after something went wrong. Owned by
/// the follower's event loop.
final class AppendPause {
  private static final int TICKS_MAX = 8;

  /// Finding where two logs agree takes some rejections.
  private static final int QUICK_RETRIES = 10;

  private int errors;
  private int ticks;

  boolean lasts() {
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

  /// The follower has rejected an append. That never prolongs a pause: heartbeats go on during it,
  /// and are rejected until what it holds back has been sent.
  void rejected() {
    errors++;
    if (errors > QUICK_RETRIES && !lasts()) {
      ticks = Math.min(errors - QUICK_RETRIES, TICKS_MAX);
    }
  }

  /// An append has got no answer.
  void failed() {
    errors++;
    ticks = Math.min(errors, TICKS_MAX);
  }

  void brief() {
    ticks = Math.max(ticks, 1);
  }

  void longest() {
    ticks = TICKS_MAX;
  }
}
