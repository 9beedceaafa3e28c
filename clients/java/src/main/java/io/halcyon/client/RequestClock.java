package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.rpc.HlcExchange;
import java.util.concurrent.atomic.AtomicLong;

/// Supplies the creation time of request IDs.
///
/// Shards reject an ID that is older than the retry window in cluster time. If all wall clocks are
/// set back, cluster time stays ahead of them for a while. This clock therefore never lags far
/// behind the timestamps in the routers' responses.
///
/// Thread-safe.
final class RequestClock implements HlcExchange {
  /// Cluster timestamps are often slightly ahead. Up to this lag, the client prefers its own clock.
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
