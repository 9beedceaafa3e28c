package io.halcyon.core.tenant;

import io.halcyon.core.hlc.PhysicalClock;
import java.util.concurrent.TimeUnit;

/// Tells whether several tenants use a resource at present: whether the tenant has changed twice
/// within two seconds. A single change only means that one tenant has followed another.
///
/// Thread-safe without a lock. A race loses a change, which the next one makes up for.
public final class Contention {
  static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final PhysicalClock clock;
  private volatile long lastTenant = -1;
  private volatile long lastChangeNanos;
  private volatile long earlierChangeNanos;

  public Contention(PhysicalClock clock) {
    this.clock = clock;
    this.lastChangeNanos = clock.monotonicNanos() - MEMORY_NANOS;
    this.earlierChangeNanos = lastChangeNanos;
  }

  /// Records a request. That of a lone tenant costs one read of a field.
  public void onRequest(Tenant tenant) {
    if (tenant.database() == Tenant.SYSTEM.database()) {
      return;
    }
    // Single key-value operations do not name their role to a node.
    long key = tenant.database() == 0 ? 0 : (long) tenant.database() << 32 | tenant.role();
    long last = lastTenant;
    if (key != last) {
      lastTenant = key;
      if (last != -1) {
        earlierChangeNanos = lastChangeNanos;
        lastChangeNanos = clock.monotonicNanos();
      }
    }
  }

  public boolean isPresent() {
    return isPresent(clock.monotonicNanos());
  }

  boolean isPresent(long nowNanos) {
    return nowNanos - earlierChangeNanos < MEMORY_NANOS;
  }
}
