package io.halcyon.core.tenant;

import io.halcyon.core.memory.MemoryPool;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A {@link MemoryPool} that tenants share by the rule of {@link FairShare}. It counts bytes, or
/// things such as watches. Each user reserves through a {@link PoolShare}. Thread-safe.
public final class FairPool {
  private final MemoryPool pool;
  private final @Nullable FairPool parent;
  private final WeakValues<Integer, AtomicLong> databases =
      new WeakValues<>(id -> new AtomicLong());
  private final WeakValues<Tenant, Holding> holdings = new WeakValues<>(this::newHolding);

  /// What one tenant holds in the pool.
  ///
  /// @param inParent the same in the pool of which this is a subpool
  record Holding(
      Tenant tenant, AtomicLong ofRole, AtomicLong ofDatabase, @Nullable Holding inParent) {}

  public FairPool(long capacity) {
    this(new MemoryPool(capacity));
  }

  /// @param pool what is reserved in it directly counts for no tenant
  public FairPool(MemoryPool pool) {
    this(pool, null);
  }

  private FairPool(MemoryPool pool, @Nullable FairPool parent) {
    this.pool = pool;
    this.parent = parent;
  }

  /// See {@link MemoryPool#newSubpool}.
  public FairPool newSubpool(long capacity) {
    return new FairPool(pool.newSubpool(capacity), this);
  }

  /// Returns a tenant's access to a pool whose contents count towards no quota.
  public PoolShare shareOf(Tenant tenant, boolean administrator) {
    return new PoolShare(pool, holdings.get(tenant), () -> administrator, null);
  }

  /// Like {@link #shareOf(Tenant, boolean)}, for a tenant whose account says what it is.
  public PoolShare shareOf(TenantAccount account) {
    return shareOf(account, null);
  }

  /// Returns a tenant's access to a pool of memory, which counts towards its quotas for memory.
  public PoolShare memoryOf(TenantAccount account) {
    return shareOf(account, account.memory());
  }

  /// Returns a tenant's access to a pool of disk space, which counts towards its quotas for
  /// temporary files.
  public PoolShare spillOf(TenantAccount account) {
    return shareOf(account, account.spill());
  }

  private PoolShare shareOf(TenantAccount account, @Nullable TenantMeter meter) {
    return new PoolShare(
        pool, holdings.get(account.tenant()), () -> account.quotas().administrator(), meter);
  }

  public long capacity() {
    return pool.bytesMax();
  }

  /// Returns what all tenants hold.
  public long held() {
    return pool.bytes();
  }

  private Holding newHolding(Tenant tenant) {
    return new Holding(
        tenant,
        new AtomicLong(),
        databases.get(tenant.database()),
        parent == null ? null : parent.holdings.get(tenant));
  }
}
