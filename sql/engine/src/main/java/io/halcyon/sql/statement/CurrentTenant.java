package io.halcyon.sql.statement;

import io.halcyon.core.tenant.Tenant;
import org.jspecify.annotations.Nullable;

/// The tenant for which the calling thread works. A session and a job each run on one thread, so
/// the code below them need not pass it down. Code that continues on another thread must read it
/// first.
public final class CurrentTenant {
  private static final ThreadLocal<@Nullable Tenant> OF_THREAD =
      StackDepth.sessionLocal(new ThreadLocal<>());

  private CurrentTenant() {}

  /// Restores the previous tenant when it is closed, on the same thread.
  @FunctionalInterface
  public interface Scope extends AutoCloseable {
    @Override
    void close();
  }

  /// Returns {@link Tenant#SYSTEM} on a thread that serves no session or job.
  public static Tenant get() {
    Tenant tenant = OF_THREAD.get();
    return tenant == null ? Tenant.SYSTEM : tenant;
  }

  /// Charges the calling thread's work to a tenant.
  public static Scope enter(Tenant tenant) {
    Tenant previous = OF_THREAD.get();
    OF_THREAD.set(tenant);
    return () -> OF_THREAD.set(previous);
  }
}
