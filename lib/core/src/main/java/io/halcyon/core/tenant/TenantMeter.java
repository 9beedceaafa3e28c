package io.halcyon.core.tenant;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The memory, or the temporary files, of one tenant on a router. Its bytes also count for its
/// database and for its role, which may have quotas. An administrator's do not, or its work in a
/// database would use up the quota of that database's own roles. Thread-safe and lock-free.
public final class TenantMeter {
  private final TenantAccount account;
  private final boolean spill;
  private final AtomicLong ofDatabase;
  private final AtomicLong ofRole;
  private final AtomicLong bytes = new AtomicLong();
  // The part of `bytes` that it took as an administrator, which it may cease to be at any time.
  private final AtomicLong exempt = new AtomicLong();
  private final AtomicLong peak = new AtomicLong();

  TenantMeter(TenantAccount account, boolean spill) {
    this.account = account;
    this.spill = spill;
    this.ofDatabase = spill ? account.database().spill() : account.database().memory();
    this.ofRole = spill ? account.role().spill() : account.role().memory();
  }

  /// Returns the bytes that the tenant holds now.
  public long bytes() {
    return bytes.get();
  }

  /// Returns the most that it has held at once.
  public long peakBytes() {
    return peak.get();
  }

  /// Starts a new peak from what it holds now, and returns the previous one.
  public long resetPeak() {
    return peak.getAndSet(bytes.get());
  }

  /// Returns the lower of its quotas; {@link Quota#NONE} if it has none.
  public Quota quota() {
    Quotas quotas = account.quotas();
    Quota database = databaseQuota(quotas);
    Quota role = roleQuota(quotas);
    return role.bytesMax() < database.bytesMax() ? role : database;
  }

  /// Returns whether `count` more bytes would leave `1 / divisor` of each quota free.
  public boolean leavesFree(long count, int divisor) {
    Quotas quotas = account.quotas();
    long database = databaseQuota(quotas).bytesMax();
    long role = roleQuota(quotas).bytesMax();
    return ofDatabase.get() + count <= database - database / divisor
        && ofRole.get() + count <= role - role / divisor;
  }

  /// Adds bytes unless they exceed a quota.
  ///
  /// @return null if they were added, otherwise that quota
  @Nullable Quota tryAdd(long count) {
    if (account.quotas().administrator()) {
      exempt.addAndGet(count);
      addOwn(count);
      return null;
    }
    Quota exceeded = exceeded(ofDatabase.addAndGet(count), ofRole.addAndGet(count));
    if (exceeded == null) {
      addOwn(count);
    } else {
      ofDatabase.addAndGet(-count);
      ofRole.addAndGet(-count);
    }
    return exceeded;
  }

  /// Returns the quota that `count` more bytes would exceed; null if they fit.
  @Nullable Quota exceededBy(long count) {
    return exceeded(ofDatabase.get() + count, ofRole.get() + count);
  }

  private @Nullable Quota exceeded(long databaseBytes, long roleBytes) {
    Quotas quotas = account.quotas();
    if (roleBytes > roleQuota(quotas).bytesMax()) {
      return roleQuota(quotas);
    }
    return databaseBytes > databaseQuota(quotas).bytesMax() ? databaseQuota(quotas) : null;
  }

  void add(long count) {
    long counted = count - addExempt(count);
    if (counted != 0) {
      ofDatabase.addAndGet(counted);
      ofRole.addAndGet(counted);
    }
    addOwn(count);
  }

  /// Returns the part of a change that concerns no quota. Exempt bytes are released first.
  private long addExempt(long count) {
    if (count < 0) {
      return exempt.get() == 0
          ? 0
          : Math.max(count, -exempt.getAndAccumulate(count, (a, b) -> Math.max(0, a + b)));
    }
    if (!account.quotas().administrator()) {
      return 0;
    }
    exempt.addAndGet(count);
    return count;
  }

  private void addOwn(long count) {
    long now = bytes.addAndGet(count);
    if (now > peak.get()) {
      peak.accumulateAndGet(now, Math::max);
    }
    if (spill && count > 0) {
      account.onSpill(count);
    }
  }

  private Quota databaseQuota(Quotas quotas) {
    return spill ? quotas.databaseSpill() : quotas.databaseMemory();
  }

  private Quota roleQuota(Quotas quotas) {
    return spill ? quotas.roleSpill() : quotas.roleMemory();
  }
}
