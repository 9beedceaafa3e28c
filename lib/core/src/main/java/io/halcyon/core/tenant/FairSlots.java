package io.halcyon.core.tenant;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.memory.MemoryPool;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/// A {@link FairPool} of long-lived calls, such as watches. Key-value callers have no database, so
/// each of their roles counts as one. Thread-safe; never blocks.
public final class FairSlots {
  private final FairPool pool;
  private final String what;
  private final String setting;
  private final Duration retryAfter;

  /// One call's place. Closing it twice is harmless.
  public interface Slot extends AutoCloseable {
    @Override
    void close();
  }

  /// @param what the calls, in the plural
  /// @param setting the name of the setting that gives `capacity`
  public FairSlots(int capacity, String what, String setting, Duration retryAfter) {
    this.pool = new FairPool(capacity);
    this.what = what;
    this.setting = setting;
    this.retryAfter = retryAfter;
  }

  /// Returns the tenant as which a caller counts here.
  public static Tenant holder(Tenant tenant) {
    return tenant.database() == 0 ? new Tenant(tenant.role(), tenant.role()) : tenant;
  }

  /// @throws HalcyonException `Overloaded` if the tenant may have no more
  public Slot take(TenantAccount account) {
    PoolShare share = pool.shareOf(holder(account.tenant()), account.quotas().administrator());
    MemoryPool slots = share.pool();
    if (!slots.tryReserve(1)) {
      throw new HalcyonException(
          new Failure.Overloaded(
              "the router has %d %s open of %d (%s), %d of them this role's; %s"
                  .formatted(
                      pool.held(),
                      what,
                      pool.capacity(),
                      setting,
                      share.heldByTenant(),
                      FairShare.RESERVE_CLAUSE),
              retryAfter));
    }
    AtomicBoolean closed = new AtomicBoolean();
    return () -> {
      if (closed.compareAndSet(false, true)) {
        slots.release(1);
      }
    };
  }
}
