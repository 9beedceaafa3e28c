package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.rpc.HlcExchange;
import java.util.concurrent.atomic.AtomicLong;

/// Dates request ids. Shards refuse an id that is older than the retry window by the cluster time,
/// and that stays ahead of every wall clock for a while after all of them were set back. So this
/// clock is never far behind the timestamps that routers send along with their answers.
///
/// Thread-safe.
final class RequestClock implements HlcExchange {
  /// Timestamps are often a little ahead; the client's own clock is better then.
  private static final long BEHIND_MAX_MILLIS = 60_000;

  private final AtomicLong heard = new AtomicLong();

  long millis() {
    long own = SystemClock.INSTANCE.millis();
    long cluster = HlcTimestamp.millisOf(heard.get());
    return cluster - own > BEHIND_MAX_MILLIS ? cluster : own;
  }

  @Override
  public long hlc() {
    return 0;
  }

  @Override
  public boolean merge(long hlc) {
    heard.set(hlc);
    return true;
  }
}
