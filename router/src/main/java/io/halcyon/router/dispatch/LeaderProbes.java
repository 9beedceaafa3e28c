package io.halcyon.router.dispatch;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.load.AdaptiveTimeout;
import io.halcyon.core.wire.OpKind;
import io.halcyon.rpc.FrameConnection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Tells a slow leader from a lost one, so that a request that is being worked on is not sent again
/// (docs/internals/admission-control.md#timeouts-and-retries).
///
/// A *probe* is an empty `TXN_CALL` on the request's own stream. The node's event loop confirms it
/// if the node still leads the shard. All overdue requests to one replica share one probe. For a
/// request that any replica can serve, `NotLeader` is a confirmation too.
///
/// The pushed-down pages of one snapshot have probes of their own. These carry its timestamp in
/// place of an epoch, which tells the node that the pages are still awaited.
///
/// Thread-safe; never blocks. Requests that are answered in time never get here.
final class LeaderProbes {
  private static final byte[] EMPTY = {};

  /// Beyond this many replicas, those without a probe in flight are forgotten.
  private static final int REPLICAS_MAX = 10_000;

  private record Replica(long node, int shard, boolean mayFollow, long snapshot) {}

  private final PhysicalClock clock;
  private final long floorNanos;
  private final Map<Replica, Prober> probers = new HashMap<>(); // guarded by this

  /// @param floorNanos the least time that a probe may take
  LeaderProbes(PhysicalClock clock, long floorNanos) {
    this.clock = clock;
    this.floorNanos = floorNanos;
  }

  synchronized Prober of(long node, int shard, boolean mayFollow, long snapshot) {
    if (probers.size() > REPLICAS_MAX) {
      probers.values().removeIf(prober -> !prober.inFlight);
    }
    return probers.computeIfAbsent(
        new Replica(node, shard, mayFollow, snapshot), _ -> new Prober(shard, mayFollow, snapshot));
  }

  /// The probes of one replica.
  final class Prober implements FrameConnection.ReplyHandler {
    private final int shard;
    private final boolean mayFollow;
    private final long snapshot;
    private final AdaptiveTimeout timeout = new AdaptiveTimeout(floorNanos);
    private volatile boolean inFlight;
    private volatile long sentNanos;
    private volatile long confirmations;

    private Prober(int shard, boolean mayFollow, long snapshot) {
      this.snapshot = snapshot;
      this.shard = shard;
      this.mayFollow = mayFollow;
    }

    /// Returns how many probes the node has confirmed so far.
    long confirmations() {
      return confirmations;
    }

    /// Returns how long to wait for a confirmation, judging by earlier ones.
    long timeoutNanos(long nowNanos) {
      return timeout.nanos(nowNanos);
    }

    /// Sends a probe, unless one is in flight. It outlasts its timeout, so that a late confirmation
    /// can raise the next.
    void probe(NodeLink link) {
      synchronized (this) {
        if (inFlight) {
          return;
        }
        inFlight = true;
        sentNanos = clock.monotonicNanos();
      }
      long millis = TimeUnit.NANOSECONDS.toMillis(floorNanos) * AdaptiveTimeout.FACTOR_MAX;
      link.send(
          OpKind.TXN_CALL,
          shard,
          snapshot,
          Math.clamp(millis, 1, Integer.MAX_VALUE),
          EMPTY,
          0,
          0,
          this);
    }

    @Override
    public void reply(byte[] body) {
      long now = clock.monotonicNanos();
      timeout.observe(now - sentNanos, now);
      synchronized (this) {
        confirmations = confirmations + 1;
        inFlight = false;
      }
    }

    @Override
    public void failed(Failure failure, boolean sent) {
      if (mayFollow && failure instanceof Failure.NotLeader) {
        reply(EMPTY);
      } else {
        inFlight = false;
      }
    }
  }
}
