package io.halcyon.node.placement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.proto.v1.ClusterState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Throttles the checkpoints that a node fetches from other nodes. A fetch is either a *move*,
/// which is not urgent, or a *repair* of a shard that lacks a replica or a zone. Fetches of one
/// kind share a rate limit, and idle time earns no burst.
///
/// Moves run one at a time: in parallel they would finish no sooner, and all their stores would be
/// flushed at once and later opened at once. Up to four repairs run at a time.
///
/// Thread-safe.
public final class CheckpointThrottle {
  private static final int REPAIRS_MAX = 4;

  private final Limit moves;
  private final Limit repairs;
  private final Semaphore moving = new Semaphore(1, true);
  private final Semaphore repairing = new Semaphore(REPAIRS_MAX, true);

  public CheckpointThrottle(PlacementConfig config, PhysicalClock clock) {
    this.moves = new Limit(config.moveBytesPerSecond(), clock);
    this.repairs = new Limit(config.repairBytesPerSecond(), clock);
  }

  /// A permit to fetch one shard, held until it is closed.
  public interface Permit extends AutoCloseable {
    @Override
    void close();
  }

  /// Waits for a permit; empty on timeout. The caller then retries with the current state.
  public Optional<Permit> acquire(ClusterState state, ShardId shard, Duration timeout)
      throws InterruptedException {
    Semaphore permits = moves.bytesPerSecond > 0 && onlyMoves(state, shard) ? moving : repairing;
    return permits.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)
        ? Optional.of(permits::release)
        : Optional.empty();
  }

  /// Counts received bytes of a shard, and returns how long to wait before receiving more.
  public Duration delayFor(ClusterState state, ShardId shard, int bytes) {
    return (onlyMoves(state, shard) ? moves : repairs).pause(bytes);
  }

  private static boolean onlyMoves(ClusterState state, ShardId id) {
    Layout layout = Layout.ofNodes(state);
    return state.getShardsList().stream()
        .filter(shard -> shard.getId() == id.value())
        .anyMatch(shard -> !layout.isRepair(shard));
  }

  private static final class Limit {
    private final long bytesPerSecond;
    private final PhysicalClock clock;

    @GuardedBy("this")
    private long freeNanos;

    Limit(long bytesPerSecond, PhysicalClock clock) {
      this.bytesPerSecond = bytesPerSecond;
      this.clock = clock;
      this.freeNanos = clock.monotonicNanos();
    }

    synchronized Duration pause(int bytes) {
      if (bytesPerSecond == 0) {
        return Duration.ZERO;
      }
      long now = clock.monotonicNanos();
      long wait = Math.max(0, freeNanos - now);
      freeNanos = now + wait + bytes * 1_000_000_000L / bytesPerSecond;
      return Duration.ofNanos(wait);
    }
  }
}
