package io.halcyon.sql.engine.catalog;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.store.DatabaseClasses;
import io.halcyon.sql.storage.Storage;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The exclusive metadata locks of one transaction, which keep other transactions off its tables
/// (docs/adr/0048). Owned by the session's thread.
public final class ExclusiveMetadataLocks implements AutoCloseable {
  private final Storage storage;
  private final CatalogLeases leases;
  private final PhysicalClock clock;
  private final BooleanSupplier locking;
  private final int database;
  private @Nullable SchemaChangeBarrier barrier;

  /// Set if the locks were taken to escalate a retry: the time by which the transaction should be
  /// done.
  private volatile @Nullable Long retryDeadlineNanos;

  /// @param locking whether the transaction is waiting for row locks; called by any thread
  public ExclusiveMetadataLocks(
      Storage storage,
      CatalogLeases leases,
      PhysicalClock clock,
      BooleanSupplier locking,
      int database) {
    this.database = database;
    this.storage = storage;
    this.leases = leases;
    this.clock = clock;
    this.locking = locking;
  }

  public SchemaChangeBarrier barrier() {
    if (barrier == null) {
      barrier =
          new SchemaChangeBarrier(
              storage, leases, clock, this::mayBeDeadlocked, DatabaseClasses.ofDatabase(database));
    }
    return barrier;
  }

  /// Returns whether any lock may be held, including those of a statement that has since failed.
  public boolean mayBeHeld() {
    return barrier != null;
  }

  public boolean holds(List<Integer> tables) {
    return barrier != null && barrier.holds(tables);
  }

  /// Returns the present state for {@link #releaseSince}. It changes with each new lock.
  public int mark() {
    return barrier == null ? -1 : barrier.requestCount();
  }

  /// Releases the locks since a mark, and returns their ids. Without locks, routers may have leases
  /// again.
  ///
  /// @param kept selects locks that stay
  public List<Integer> releaseSince(int mark, Predicate<Integer> kept) {
    if (barrier == null) {
      return List.of();
    }
    List<Integer> released = barrier.releaseAfter(Math.max(mark, 0), kept);
    if (mark < 0 && barrier.requestCount() == 0) {
      close();
    }
    return released;
  }

  /// Holds the locks until the commit, unless the transaction takes much longer than expected.
  public void holdForRetry(Duration expected) {
    retryDeadlineNanos = clock.monotonicNanos() + expected.toNanos();
  }

  public boolean isHeldForRetry() {
    return retryDeadlineNanos != null;
  }

  /// Returns whether the transaction may be waiting for one that waits for these locks. Any thread
  /// may call it.
  private boolean mayBeDeadlocked() {
    Long until = retryDeadlineNanos;
    return until == null ? locking.getAsBoolean() : clock.monotonicNanos() - until > 0;
  }

  @Override
  public void close() {
    SchemaChangeBarrier made = barrier;
    barrier = null;
    if (made != null) {
      made.close();
    }
  }
}
