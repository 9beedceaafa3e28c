package io.halcyon.core.tenant;

import io.halcyon.core.memory.MemoryAccount;
import io.halcyon.core.memory.MemoryPool;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One user's access to a {@link FairPool}, on behalf of a tenant. The user must keep it, or its
/// {@link #pool}, until it has released what it reserved. It needs no closing.
///
/// Thread-safe and lock-free. Like the pool, it may refuse a request that would just fit while
/// another is being refused.
public final class PoolShare {
  private final MemoryPool pool;
  private final FairPool.Holding holding;
  private final BooleanSupplier administrator;
  private final @Nullable TenantMeter meter;
  private volatile @Nullable Quota exceeded;

  PoolShare(
      MemoryPool shared,
      FairPool.Holding holding,
      BooleanSupplier administrator,
      @Nullable TenantMeter meter) {
    this.holding = holding;
    this.administrator = administrator;
    this.meter = meter;
    this.pool = shared.chargedTo(new Account());
  }

  /// Returns the pool as the tenant sees it: it refuses what exceeds the tenant's fair share or a
  /// quota.
  public MemoryPool pool() {
    return pool;
  }

  /// Returns the quota for which the last refusal was; null if it was for the pool.
  public @Nullable Quota exceededQuota() {
    return exceeded;
  }

  public Tenant tenant() {
    return holding.tenant();
  }

  /// Returns what the tenant holds in the pool.
  public long heldByTenant() {
    return holding.ofRole().get();
  }

  /// Returns what all roles of the tenant's database hold in the pool.
  public long heldByDatabase() {
    return holding.ofDatabase().get();
  }

  /// Returns whether the tenant's fair share has room for `count` more, whatever its quotas.
  ///
  /// @param free what would remain free in the pool
  public boolean admits(long count, long free) {
    return isFair(free, heldByDatabase() + count, heldByTenant() + count);
  }

  /// The cluster's own work is no tenant's, so it leaves no reserve.
  private boolean isFair(long free, long ofDatabase, long ofRole) {
    long capacity = pool.bytesMax();
    return FairShare.admits(capacity, free, ofDatabase, ofRole, false)
        || (free >= 0 && holding.tenant().equals(Tenant.SYSTEM))
        || FairShare.admits(capacity, free, ofDatabase, ofRole, administrator.getAsBoolean());
  }

  private static void hold(FairPool.@Nullable Holding first, long count) {
    for (FairPool.Holding each = first; each != null; each = each.inParent()) {
      each.ofRole().addAndGet(count);
      each.ofDatabase().addAndGet(count);
    }
  }

  private final class Account implements MemoryAccount {
    @Override
    public boolean tryAdd(long count, long free) {
      long ofRole = holding.ofRole().addAndGet(count);
      long ofDatabase = holding.ofDatabase().addAndGet(count);
      boolean fair = isFair(free, ofDatabase, ofRole);
      Quota quota = meter == null ? null : fair ? meter.tryAdd(count) : meter.exceededBy(count);
      if (fair && quota == null) {
        hold(holding.inParent(), count);
        return true;
      }
      holding.ofRole().addAndGet(-count);
      holding.ofDatabase().addAndGet(-count);
      exceeded = quota;
      return false;
    }

    @Override
    public void add(long count) {
      hold(holding, count);
      if (meter != null) {
        meter.add(count);
      }
    }
  }
}
