package io.halcyon.raftstorage.ratis.internal;

import io.halcyon.core.hlc.PhysicalClock;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/// Gives a division election timeouts that {@link PhysicalClock#stretch stretch} while the process
/// lacks CPU. With fixed ones, such a group would hold elections in a loop. Raft's safety does not
/// depend on them, and Ratis's read leases are off.
///
/// Thread-safe.
///
/// Without its workaround for Ratis, this test fails:
/// - `ElectionTimeoutsIT#theyStretchWhileTheProcessLacksCpu`
public final class ElectionTimeouts implements DivisionProperties {
  /// Ratis reads the minimum and then the maximum, and fails if that has fallen below it meanwhile.
  private static final ThreadLocal<int[]> LAST_MINIMUM = ThreadLocal.withInitial(() -> new int[1]);

  private final DivisionProperties configured;
  private final PhysicalClock clock;

  private ElectionTimeouts(DivisionProperties configured, PhysicalClock clock) {
    this.configured = configured;
    this.clock = clock;
  }

  public static void install(RaftServer.Division division, PhysicalClock clock) {
    PrivateField.DIVISION_PROPERTIES.set(
        division, new ElectionTimeouts(division.properties(), clock));
  }

  @Override
  public int minRpcTimeoutMs() {
    int millis = stretchedMillis(configured.minRpcTimeout());
    LAST_MINIMUM.get()[0] = millis;
    return millis;
  }

  @Override
  public int maxRpcTimeoutMs() {
    int[] minimum = LAST_MINIMUM.get();
    // The range keeps its width, so that a pause does not give all replicas the same timeout.
    int width = configured.maxRpcTimeoutMs() - configured.minRpcTimeoutMs();
    int millis = Math.max(stretchedMillis(configured.maxRpcTimeout()), minimum[0] + width);
    minimum[0] = 0;
    return millis;
  }

  @Override
  public TimeDuration minRpcTimeout() {
    return TimeDuration.valueOf(stretchedMillis(configured.minRpcTimeout()), TimeUnit.MILLISECONDS);
  }

  @Override
  public TimeDuration maxRpcTimeout() {
    return TimeDuration.valueOf(stretchedMillis(configured.maxRpcTimeout()), TimeUnit.MILLISECONDS);
  }

  @Override
  public TimeDuration rpcSleepTime() {
    return configured.rpcSleepTime();
  }

  @Override
  public TimeDuration rpcSlownessTimeout() {
    return configured.rpcSlownessTimeout();
  }

  private int stretchedMillis(TimeDuration timeout) {
    long nanos = clock.stretch(timeout.toLong(TimeUnit.NANOSECONDS));
    return (int) Math.min(Integer.MAX_VALUE / 2, TimeUnit.NANOSECONDS.toMillis(nanos));
  }
}
