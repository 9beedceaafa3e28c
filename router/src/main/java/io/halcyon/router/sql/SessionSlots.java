package io.halcyon.router.sql;

import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.tenant.FairPool;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.sql.session.SqlSession;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A protocol's limit on sessions, which tenants share as a {@link FairPool}. A session takes its
/// slot after it has logged in, when its tenant is known. Thread-safe.
public final class SessionSlots {
  /// Superusers get this many beyond the limit, even one that is too small to have a reserve. It is
  /// PostgreSQL's default of `superuser_reserved_connections`.
  private static final int SUPERUSER_EXTRA = 3;

  private final FairPool pool;
  private final Semaphore extra = new Semaphore(SUPERUSER_EXTRA);
  private final AtomicInteger held = new AtomicInteger();

  /// One session's slot. It must be closed exactly once.
  @FunctionalInterface
  public interface Slot extends AutoCloseable {
    @Override
    void close();
  }

  public SessionSlots(int sessionsMax) {
    this.pool = new FairPool(sessionsMax);
  }

  /// Returns null if the session's tenant has its share.
  public @Nullable Slot tryAcquire(SqlSession session) {
    return tryAcquire(
        session.identity().tenant(), () -> session.settings().get("is_superuser").equals("on"));
  }

  /// @param isSuperuser asked only if the tenant has its share
  @Nullable Slot tryAcquire(Tenant tenant, BooleanSupplier isSuperuser) {
    var share = pool.shareOf(tenant, false);
    if (share.pool().tryReserve(1)) {
      return counted(() -> share.pool().release(1));
    }
    if (!isSuperuser.getAsBoolean()) {
      return null;
    }
    MemoryPool administrators = pool.shareOf(tenant, true).pool();
    if (administrators.tryReserve(1)) {
      return counted(() -> administrators.release(1));
    }
    // A superuser that has filled the pool itself is a tenant like any other.
    return share.heldByTenant() == 0 && extra.tryAcquire() ? counted(extra::release) : null;
  }

  private Slot counted(Runnable release) {
    held.incrementAndGet();
    return () -> {
      held.decrementAndGet();
      release.run();
    };
  }

  /// Returns the number of slots that are held.
  public int count() {
    return held.get();
  }
}
