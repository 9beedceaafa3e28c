package io.halcyon.sql.engine.catalog;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.load.Backoff;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.store.DatabaseClasses;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.catalog.store.LeaseStore.ExpiringEntry;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionLifecycle;
import io.halcyon.sql.storage.WaitTimer;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets one catalog change commit above all leases of the classes that it concerns (docs/adr/0016).
///
/// First the fence is stored, so that no process begins to use a lease of those classes. Then this
/// process releases its own, and waits until all others are released or expired. It observes that
/// in a snapshot `s`, which also reads the catalog version. The change writes the version, so it
/// commits above `s` (T1), and above everything done under those leases. It must commit before the
/// fence expires.
///
/// Owned by the session's thread; another may {@link #renew} it.
final class CatalogFence implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(CatalogFence.class);
  private static final long FENCE_MILLIS = 10_000;
  private static final Backoff POLLING = new Backoff(Duration.ofMillis(1), Duration.ofMillis(50));

  /// The longest extension of a fence for a slow commit.
  private static final Duration COMMIT_MAX = Duration.ofMinutes(10);

  private final Storage storage;
  private final CatalogLeases leases;
  private final LeaseEnvironment environment;
  private final TimedLeases timedLeases;
  private DatabaseClasses wanted;
  // No lease of these classes is in use from the last poll up to `notAfter`.
  private DatabaseClasses cleared = DatabaseClasses.NONE;
  private long notAfter;
  private boolean commitAmbiguous;

  // Guards the writes of the remaining fields. `expiry` is 0 if no fence is stored.
  private final LeaseEnvironment.Mutex mutex;
  private volatile long expiry;
  private DatabaseClasses stored = DatabaseClasses.NONE;
  private long id;
  private boolean renewalSuspended;

  CatalogFence(
      Storage storage, CatalogLeases leases, PhysicalClock clock, DatabaseClasses classes) {
    this.storage = storage;
    this.leases = leases;
    this.environment = leases.environment();
    this.mutex = environment.newMutex();
    this.timedLeases = new TimedLeases(storage, clock);
    this.wanted = classes;
  }

  /// Adds classes to the fence, and returns whether any is new. They are fenced by the next {@link
  /// #raiseAndAwaitLeases}, which must precede the commit.
  boolean cover(DatabaseClasses classes) {
    boolean grows = !wanted.containsAll(classes);
    wanted = wanted.union(classes);
    return grows;
  }

  /// Raises the fence unless it has all classes and enough of it is left, and returns when no lease
  /// of its classes is valid.
  ///
  /// @param age the age of the DDL's transaction; a long transaction takes long to commit
  void raiseAndAwaitLeases(Duration age) {
    long ticks =
        HlcTimestamp.packMillis(FENCE_MILLIS + Math.min(2 * age.toMillis(), COMMIT_MAX.toMillis()));
    DatabaseClasses classes = wanted;
    mutex.run(() -> raiseIfMissing(classes, ticks));
    long raised = expiry;
    leases.releaseForDdl(classes);
    int polls = 0;
    long at = timestampWithoutLeases(classes);
    // If most of the fence is used up, raise it again. The next poll sees any lease acquired after
    // the old fence expired.
    while (at == 0 || raised - at < ticks / 2) {
      if (at == 0) {
        try (WaitTimer timer = storage.waitTimer()) {
          timer.waiting();
          environment.sleep(POLLING.delay(polls++));
        }
      } else {
        mutex.run(() -> raise(stored, ticks));
        raised = expiry;
      }
      at = timestampWithoutLeases(classes);
    }
    // Later renewals do not extend this bound, because nothing checks whether a lease was acquired
    // just before one.
    notAfter = raised;
    cleared = classes;
    timedLeases.removeEnded();
  }

  /// Each new fence has its own key, so that a late removal of an earlier one cannot affect it.
  private void raiseIfMissing(DatabaseClasses classes, long ticks) {
    if (expiry == 0) {
      id = environment.newId();
      raise(classes, ticks);
    } else if (!stored.containsAll(classes)) {
      raise(stored.union(classes), ticks);
    }
  }

  private void raise(DatabaseClasses classes, long ticks) {
    expiry =
        storage.transact(transaction -> {
          LeaseStore.validateFence(transaction, id);
          long until = Math.max(expiry, transaction.readTimestamp() + ticks);
          LeaseStore.putFence(transaction, id, until, classes);
          return until;
        });
    stored = classes;
  }

  /// Returns the timestamp of a snapshot in which no lease of some classes is valid; 0 if one is.
  private long timestampWithoutLeases(DatabaseClasses classes) {
    return storage.readSnapshot(transaction -> {
      List<ExpiringEntry> found =
          Lists.filter(
              LeaseStore.leasesReadingVersion(transaction),
              lease -> lease.classes().overlaps(classes));
      boolean held =
          timedLeases.anyMayBeInUse(found)
              || Lists.any(found, lease -> lease.until() >= transaction.readTimestamp());
      return held ? 0 : transaction.readTimestamp();
    });
  }

  /// Extends a stored fence.
  void renew() {
    mutex.run(() -> {
      if (expiry != 0 && !renewalSuspended) {
        raise(stored, HlcTimestamp.packMillis(FENCE_MILLIS));
      }
    });
  }

  /// Commits the change before the fence expires, and returns the timestamp. After an ambiguous
  /// commit the fence is left to expire, because a lease acquired in the meantime would miss the
  /// change.
  ///
  /// @param bound a further upper bound for the commit timestamp
  long commit(TransactionLifecycle change, long bound) {
    if (!cleared.containsAll(wanted)) {
      throw new IllegalStateException("a catalog change has not waited for all its classes");
    }
    try {
      return change.commit(Math.min(notAfter, bound));
    } catch (HalcyonException e) {
      commitAmbiguous = e.failure() instanceof Failure.Ambiguous;
      throw e;
    }
  }

  /// Like {@link #commit}, and removes the fence in the same commit. A router thus sees either the
  /// fence or the new catalog.
  ///
  /// @param change must not have `SNAPSHOT` isolation, under which it could not delete a key that
  ///   is newer than its snapshot
  long commitAndRemove(StorageTransaction change, long bound) {
    // A renewal would wait for the commit, and could not extend its bound.
    mutex.run(() -> renewalSuspended = true);
    try {
      LeaseStore.removeFence(change, id);
      long at = commit(change, bound);
      mutex.run(() -> expiry = 0);
      return at;
    } finally {
      mutex.run(() -> renewalSuspended = false);
    }
  }

  /// Lets routers take leases until the next {@link #raiseAndAwaitLeases}.
  void remove() {
    cleared = DatabaseClasses.NONE;
    mutex.run(() -> {
      if (expiry == 0) {
        return;
      }
      expiry = 0;
      try {
        storage.update(transaction -> LeaseStore.removeFence(transaction, id));
      } catch (HalcyonException e) {
        // The fence will expire.
        log.atDebug().addKeyValue("problem", e.getMessage()).log("a fence was left behind");
      }
    });
  }

  @Override
  public void close() {
    if (!commitAmbiguous) {
      remove();
    }
  }
}
