package io.halcyon.sql.memory;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.core.tenant.FairShare;
import io.halcyon.core.tenant.PoolShare;
import io.halcyon.sql.error.SqlError;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Memory that a session keeps beyond a statement, and that can neither spill nor be taken from it.
/// It is charged to the tenant of the thread that first grows it. One thread at a time may use it.
public final class SessionReservation {
  /// Each gets this much, so that sessions that never release memory cannot starve it.
  private static final long GUARANTEED_BYTES = 16 << 10;

  private final Supplier<PoolShare> pool;
  private final Use use;
  private @Nullable Held held;

  private record Held(PoolShare share, MemoryReservation reservation) {}

  /// The purpose of a reservation, for its error message.
  public enum Use {
    TEMPORARY_TABLES("temporary tables", "Use a regular table"),
    NOTIFICATIONS("pending notifications", "Commit more often");

    private final String what;
    private final String remedy;

    Use(String what, String remedy) {
      this.what = what;
      this.remedy = remedy;
    }
  }

  SessionReservation(Supplier<PoolShare> pool, Use use) {
    this.pool = pool;
    this.use = use;
  }

  public long bytes() {
    return held == null ? 0 : held.reservation().bytes();
  }

  /// Grows or shrinks to `size` bytes. Shrinking always succeeds.
  ///
  /// @throws SqlError 53200 if the memory is not available
  public void resize(long size) {
    if (size == bytes()) {
      return;
    }
    if (held == null) {
      PoolShare share = pool.get();
      held = new Held(share, share.pool().newReservation());
    }
    if (!held.reservation().tryResize(size, GUARANTEED_BYTES)) {
      TenantMemory.requireWithinQuota(held.share(), use.what);
      throw new SqlError(SqlState.OUT_OF_MEMORY, use.what + " take too much memory")
          .withDetail(
              ("Temporary tables and pending notifications of all sessions of this"
                      + " router may use %d bytes; this session's %s use %d. %s")
                  .formatted(
                      held.share().pool().bytesMax(), use.what, bytes(), FairShare.RESERVE_NOTE))
          .withHint(use.remedy + ", or increase the router's heap: they may use one eighth of it.");
    }
  }
}
