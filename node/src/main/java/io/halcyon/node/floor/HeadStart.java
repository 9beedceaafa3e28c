package io.halcyon.node.floor;

import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.NodeId;
import io.halcyon.proto.v1.ClusterState;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Keeps a slow node, one that has just been started, or one that is being filled, from slowing
/// every answer of the cluster (docs/internals/clocks-and-leases.md#slow-members).
///
/// An answer waits until each member's clock is known to have passed its timestamp (C2): a round
/// trip to the slowest. A node that assigns no timestamps can spare the others that wait: it moves
/// its clock ahead and says so before anybody asks. The clock really is there, and never goes back,
/// so C2 holds as it stands; the others must only not follow, or the head start would be gone.
///
/// Thread-safe.
public final class HeadStart {
  /// So long a JVM is busy with loading and compiling.
  static final Duration WARM_UP = Duration.ofMinutes(1);

  private final HlcClock clock;
  private final BooleanSupplier leads;
  private volatile boolean slow;
  private volatile boolean gaining;
  private volatile boolean cold;
  private volatile long startedNanos;

  /// @param leads whether this node leads any shard; the others have to follow its clock then
  public HeadStart(HlcClock clock, BooleanSupplier leads) {
    this.clock = clock;
    this.leads = leads;
  }

  /// Takes note of what the cluster's state says of this node. One that is given a replica is busy
  /// with code and files that are new to it, as after a start.
  public void learn(ClusterState state, NodeId self) {
    slow(
        state.getNodesList().stream()
            .anyMatch(node -> node.getId() == self.value() && !node.getSlow().isEmpty()));
    gaining =
        state.getShardsList().stream().anyMatch(shard -> shard.getMove().getTo() == self.value());
  }

  /// Says whether the cluster takes this node to be slow.
  void slow(boolean marked) {
    slow = marked;
  }

  /// Says that this process has just been started: it counts as slow until it has warmed up, or
  /// leads.
  public void started() {
    startedNanos = clock.physical().monotonicNanos();
    cold = true;
  }

  /// Returns whether the clock is ahead on purpose.
  public boolean taken() {
    return (slow || gaining || cold) && !leads.getAsBoolean();
  }

  /// Moves the clock ahead, if it is to be: by half of what clocks may differ, so that nobody
  /// refuses it who hears it by another way. To be called several times within that time.
  ///
  /// @return whether there is something to tell the members
  public boolean renew() {
    if (cold
        && (leads.getAsBoolean()
            || clock.physical().monotonicNanos() - startedNanos > WARM_UP.toNanos())) {
      cold = false;
    }
    long ahead = clock.physical().millis() + clock.config().maxOffset().toMillis() / 2;
    return taken() && clock.merge(HlcTimestamp.packMillis(ahead));
  }

  /// Returns a reading of the clock for somebody who will follow it.
  public long readingToFollow() {
    return taken() ? HlcTimestamp.packMillis(clock.physical().millis()) : clock.tick();
  }
}
