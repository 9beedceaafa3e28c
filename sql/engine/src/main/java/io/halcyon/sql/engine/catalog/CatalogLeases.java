package io.halcyon.sql.engine.catalog;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.DatabaseClasses;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.catalog.store.LeaseStore.ExpiringEntry;
import io.halcyon.sql.engine.catalog.CatalogLease.Term;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages this process's catalog leases, one for each class of databases that it serves. While a
/// lease is valid, transactions need not read the catalog version. Modeled on F1's schema leases
/// (Rae et al., *Online, Asynchronous Schema Change in F1*, 2013, section 3), but expiry is a
/// database timestamp, so no clock is trusted (docs/adr/0016).
///
/// One renewal in the background serves all classes. It first commits the {@link StoredLease}, and
/// then reads the fences and the catalog. A {@link CatalogFence} does the converse, so at least one
/// of them sees the other. Renewals come early, so that leases outlast a failover of the catalog's
/// shard. A lease is released when it has long been idle, or its class is fenced. Thread-safe.
public final class CatalogLeases {
  private static final Logger log = LoggerFactory.getLogger(CatalogLeases.class);

  private static final int RENEWALS_PER_LEASE = 6;

  /// An unused lease is released after this many lease durations.
  private static final int IDLE_LENGTHS = 10;

  private static final Duration RETRY = Duration.ofMillis(100);
  private static final Duration POLL = Duration.ofMillis(2);

  /// Transactions that end within this time after a fence need no metadata locks.
  private static final Duration GRACE = Duration.ofMillis(100);

  private static final Duration MARGIN_MAX = Duration.ofMillis(500);
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

  private final Storage storage;
  private final Function<StorageTransaction, LayoutCache> layouts;
  private final TableCache tables;
  private final Duration duration;
  private final PhysicalClock clock;
  private final LeaseEnvironment environment;
  private final AtomicBoolean requestInFlight = new AtomicBoolean();
  // These three are indexed by class.
  private final AtomicLongArray usedNanos = new AtomicLongArray(DatabaseClasses.COUNT);
  private final AtomicLongArray notBeforeNanos = new AtomicLongArray(DatabaseClasses.COUNT);
  private final AtomicReferenceArray<@Nullable CatalogLease> current =
      new AtomicReferenceArray<>(DatabaseClasses.COUNT);
  // The last renewal; null while no lease is current.
  private volatile @Nullable Term term;
  private volatile boolean closed;

  // Is held during calls to the cluster. Guards the fields below, and the writes of `current` and
  // `term`.
  private final LeaseEnvironment.Mutex mutex;
  private final StoredLease stored;
  private final List<CatalogLease> draining = new ArrayList<>();
  private final List<CatalogLease> drained = new ArrayList<>();
  private @Nullable LayoutCache lastRead;

  /// @param layouts returns the layouts of the catalog version that a transaction reads
  /// @param duration the lease duration; zero disables leases
  public CatalogLeases(
      Storage storage,
      Function<StorageTransaction, LayoutCache> layouts,
      TableCache tables,
      Duration duration,
      PhysicalClock clock) {
    this(storage, layouts, tables, duration, clock, LeaseEnvironment.REAL);
  }

  CatalogLeases(
      Storage storage,
      Function<StorageTransaction, LayoutCache> layouts,
      TableCache tables,
      Duration duration,
      PhysicalClock clock,
      LeaseEnvironment environment) {
    this.tables = tables;
    this.storage = storage;
    this.layouts = layouts;
    this.duration = duration;
    this.clock = clock;
    this.environment = environment;
    this.mutex = environment.newMutex();
    this.stored = new StoredLease(storage, duration, clock, environment.newId());
    pause(DatabaseClasses.ALL, 0);
    markIdle();
  }

  /// Returns the rows of the cached tables, which are loaded when a lease is granted.
  public TableCache tables() {
    return tables;
  }

  LeaseEnvironment environment() {
    return environment;
  }

  /// Registers a user of a database's lease and returns the lease; null if none is valid now. A
  /// missing lease comes with the next renewal of the others, if there are any. Never blocks.
  public @Nullable CatalogLease enter(int database) {
    if (duration.isZero() || closed) {
      return null;
    }
    int number = DatabaseClasses.classOf(database);
    CatalogLease lease = current.get(number);
    long now = clock.monotonicNanos();
    // Written rarely, because all statements read it.
    if (now - usedNanos.get(number) > renewalNanos()) {
      usedNanos.set(number, now);
    }
    Term last = term;
    if ((last == null || now - last.takenNanos() > renewalNanos(last)) && !isPaused(number, now)) {
      renewInBackground();
    }
    // The local clock only decides whether the lease is worth trying. Correctness depends on it
    // only for reads of cached tables; see `TimedLeases`.
    return lease != null && isValid(lease, now) && lease.enter() ? lease : null;
  }

  /// Returns a database's lease without registering a user; null if none is valid now.
  public @Nullable CatalogLease current(int database) {
    CatalogLease lease = current.get(DatabaseClasses.classOf(database));
    return lease != null && isValid(lease) ? lease : null;
  }

  /// Returns whether a lease shows that the roles and databases of a committed catalog version are
  /// still current. Their changes end the leases of all classes. Never blocks.
  public boolean coversSharedObjectsOf(long version) {
    for (int number = 0; number < DatabaseClasses.COUNT; number++) {
      CatalogLease lease = current.get(number);
      if (lease != null && lease.version() <= version && isValid(lease)) {
        return true;
      }
    }
    return false;
  }

  private long renewalNanos() {
    return duration.toNanos() / RENEWALS_PER_LEASE;
  }

  private static long renewalNanos(Term term) {
    return term.lengthNanos() / RENEWALS_PER_LEASE;
  }

  /// Returns whether, by the local clock, a lease will block DDL for a while longer.
  public boolean isValid(CatalogLease lease) {
    return isValid(lease, clock.monotonicNanos());
  }

  private boolean isValid(CatalogLease lease, long now) {
    return !lease.revoked() && isValid(lease.term(), now);
  }

  private boolean isValid(Term term, long now) {
    long margin = Math.min(duration.toNanos() / 4, MARGIN_MAX.toNanos());
    return now - term.takenNanos() <= term.lengthNanos() - margin;
  }

  private boolean isPaused(int number, long now) {
    return now - notBeforeNanos.get(number) < 0;
  }

  private void pause(DatabaseClasses classes, long nanos) {
    long until = clock.monotonicNanos() + nanos;
    classes.numbers().forEach(number -> notBeforeNanos.set(number, until));
  }

  /// Returns the classes that should have a lease.
  private DatabaseClasses wanted(long now) {
    return DatabaseClasses.matching(number -> {
      CatalogLease lease = current.get(number);
      return !closed
          && !isPaused(number, now)
          && (now - usedNanos.get(number) <= IDLE_LENGTHS * duration.toNanos()
              || (lease != null && lease.hasUsers()));
    });
  }

  private DatabaseClasses held() {
    return DatabaseClasses.matching(number -> current.get(number) != null);
  }

  /// Returns the classes on whose leases transactions may rely.
  private DatabaseClasses inUse() {
    return draining.stream()
        .map(lease -> DatabaseClasses.ofClass(lease.databaseClass()))
        .reduce(held(), DatabaseClasses::union);
  }

  private List<CatalogLease> leasesOf(DatabaseClasses classes) {
    return classes.numbers().boxed().flatMap(each -> Stream.ofNullable(current.get(each))).toList();
  }

  /// Requests a renewal until it is granted or a term is about to expire.
  @SuppressWarnings("ReferenceEquality") // each renewal is one object
  private void renewAfter(Term granted) {
    while (term == granted) {
      long now = clock.monotonicNanos();
      long untilDue = granted.takenNanos() + renewalNanos(granted) - now;
      if (wanted(now).isEmpty()) {
        release(DatabaseClasses.ALL);
      } else if (!isValid(granted, now)) {
        var _ = lockTablesOfUsers(leasesOf(DatabaseClasses.ALL));
        return;
      } else if (untilDue <= 0) {
        renewInBackground();
      }
      long retry = Math.min(RETRY.toNanos() * clock.slowdown(), renewalNanos());
      environment.sleep(Duration.ofNanos(untilDue > 0 ? untilDue : retry));
    }
  }

  /// Acquires metadata locks for the users of leases, so that DDL continues to wait for them.
  private List<BooleanSupplier> lockTablesOfUsers(List<CatalogLease> leases) {
    return leases.stream()
        .flatMap(lease -> lease.userLocks().stream())
        .map(sharedLocks -> environment.start(sharedLocks::acquireAvailable))
        .toList();
  }

  private void renewInBackground() {
    if (requestInFlight.get() || !requestInFlight.compareAndSet(false, true)) {
      return;
    }
    var _ =
        environment.start(() -> {
          try {
            mutex.run(this::renew);
          } catch (HalcyonException | SqlError e) {
            // Without a lease, transactions read the catalog version.
            log.atDebug().addKeyValue("problem", e.getMessage()).log("no lease of the catalog");
            environment.sleep(RETRY);
          } finally {
            requestInFlight.set(false);
          }
        });
  }

  /// Acquires or renews the leases of the wanted classes that have no fence.
  private void renew() {
    while (!tryRenew()) {
      // Each attempt that fails has retired a lease, or has found the first cached table.
    }
    shrinkStoredLease();
  }

  private boolean tryRenew() {
    long requestedNanos = clock.monotonicNanos();
    DatabaseClasses claimed = wanted(requestedNanos);
    var _ = retire(held().without(claimed));
    if (claimed.isEmpty()) {
      return true;
    }
    boolean timed = isTimed();
    long claimedAt;
    long expiry;
    StorageTransaction transaction = stored.begin();
    try {
      // This read only spares DDL a wait for classes that could not be used.
      DatabaseClasses fenced = fencedIn(LeaseStore.fences(transaction), transaction);
      claimed = claimed.without(fenced);
      if (yieldTo(fenced)) {
        // The row must drop their classes above their last use, which may be above this snapshot.
        return false;
      } else if (claimed.isEmpty()) {
        return true;
      }
      claimedAt = transaction.readTimestamp();
      onReturned(claimedAt);
      expiry = stored.extend(transaction, claimed.union(inUse()), timed);
    } finally {
      transaction.rollback();
    }
    long lengthNanos = Duration.ofMillis(HlcTimestamp.millisOf(expiry - claimedAt)).toNanos();
    DatabaseClasses classes = claimed;
    return storage.readSnapshot(snapshot -> {
      LeaseStore.VersionedEntries found = LeaseStore.fencesWithVersion(snapshot);
      DatabaseClasses fenced = fencedIn(found.entries(), snapshot);
      var _ = yieldTo(fenced);
      LayoutCache read =
          lastRead != null && lastRead.snapshot().version() == found.version()
              ? lastRead
              : layouts.apply(snapshot);
      lastRead = read;
      if (isTimed() && !timed) {
        return false;
      } else if (snapshot.readTimestamp() > expiry) {
        throw new HalcyonException(new Failure.Unavailable("the lease expired before its grant"));
      }
      var granted = new Term(read, snapshot.readTimestamp(), expiry, requestedNanos, lengthNanos);
      grant(classes.without(fenced), granted);
      return true;
    });
  }

  private boolean isTimed() {
    return lastRead != null && lastRead.snapshot().hasCachedTables();
  }

  private DatabaseClasses fencedIn(List<ExpiringEntry> fences, StorageTransaction snapshot) {
    return fences.stream()
        .filter(fence -> fence.until() >= snapshot.readTimestamp())
        .map(ExpiringEntry::classes)
        .reduce(DatabaseClasses.NONE, DatabaseClasses::union);
  }

  /// Retires the leases of fenced classes, and returns whether there were any. More DDL is likely
  /// to follow, so the next ones are acquired only after a pause.
  private boolean yieldTo(DatabaseClasses fenced) {
    pause(fenced, 2 * renewalNanos());
    return retire(fenced);
  }

  /// A lease that has not lapsed keeps its catalog, and thus its sessions' plans, while other
  /// classes change.
  private void grant(DatabaseClasses classes, Term granted) {
    if (classes.isEmpty()) {
      return;
    }
    CatalogSnapshot catalog = granted.newest().snapshot().whole();
    Term last = term;
    if (last != null && last.newest().snapshot().version() != catalog.version()) {
      var _ =
          retire(
              granted.readAt() > last.expiry()
                  ? DatabaseClasses.ALL
                  : DatabaseClasses.changedBetween(last.newest().snapshot(), catalog));
    }
    for (int number : classes.numbers().toArray()) {
      CatalogLease lease = current.get(number);
      if (lease != null) {
        lease.extend(granted);
      } else {
        current.set(number, new CatalogLease(number, granted));
      }
    }
    term = granted;
    tables.refresh(catalog, granted.readAt(), classes);
    var _ = environment.start(() -> renewAfter(granted));
  }

  /// Admits no more users to the leases of some classes, and returns whether there were any.
  private boolean retire(DatabaseClasses classes) {
    List<CatalogLease> retired = leasesOf(classes);
    List<CatalogLease> used = new ArrayList<>();
    for (CatalogLease lease : retired) {
      current.set(lease.databaseClass(), null);
      lease.close();
      if (lease.hasUsers()) {
        used.add(lease);
      } else {
        lease.revoke();
      }
    }
    if (held().isEmpty()) {
      term = null;
    }
    if (!used.isEmpty()) {
      draining.addAll(used);
      var _ = environment.start(() -> drain(used));
    }
    return !retired.isEmpty();
  }

  /// Revokes closed leases and releases them, without waiting for open transactions to end.
  private void drain(List<CatalogLease> leases) {
    waitWhile(() -> Lists.any(leases, CatalogLease::hasUsers), GRACE);
    leases.forEach(CatalogLease::revoke);
    List<BooleanSupplier> locking = lockTablesOfUsers(leases);
    waitWhile(
        () ->
            Lists.any(leases, CatalogLease::hasCommitInFlight)
                || Lists.any(locking, BooleanSupplier::getAsBoolean),
        duration);
    for (CatalogLease lease : Lists.filter(leases, CatalogLease::hasCommitInFlight)) {
      recordAmbiguousCommit(lease, lease.term().expiry());
    }
    mutex.run(() -> {
      draining.removeAll(leases);
      drained.addAll(leases);
      shrinkStoredLease();
    });
  }

  private void waitWhile(BooleanSupplier condition, Duration limit) {
    for (long left = limit.dividedBy(POLL); left > 0 && condition.getAsBoolean(); left--) {
      environment.sleep(POLL);
    }
  }

  /// Tells the drained leases a timestamp that precedes the next write of the stored lease.
  private void onReturned(long timestamp) {
    drained.forEach(lease -> lease.onReturned(timestamp));
    drained.clear();
  }

  /// Records that an ambiguous commit may still rely on a lease up to a timestamp. The stored lease
  /// must keep its class until then. Call it before the commit ends.
  public void recordAmbiguousCommit(CatalogLease lease, long until) {
    stored.keepUntil(lease.databaseClass(), until);
  }

  /// Releases the leases of some classes for DDL, immediately if they have no users.
  public void releaseForDdl(DatabaseClasses classes) {
    mutex.run(() -> {
      var _ = yieldTo(classes);
      shrinkStoredLease();
    });
  }

  private void release(DatabaseClasses classes) {
    mutex.run(() -> {
      var _ = retire(classes);
      shrinkStoredLease();
    });
  }

  /// Treats the leases as long unused. Each is then released instead of renewed, unless a
  /// transaction uses it first. That includes a lease that is still being acquired. Never blocks.
  public void markIdle() {
    long longAgo = clock.monotonicNanos() - (IDLE_LENGTHS + 1) * duration.toNanos();
    DatabaseClasses.ALL.numbers().forEach(number -> usedNanos.set(number, longAgo));
  }

  /// Releases the leases permanently, so that DDL on other routers need not wait for their expiry.
  public void close() {
    closed = true;
    BooleanSupplier releasing = environment.start(() -> release(DatabaseClasses.ALL));
    if (!Thread.currentThread().isInterrupted()) {
      waitWhile(releasing, CLOSE_WAIT);
    }
  }

  /// Takes the classes on which no transaction relies out of the stored lease.
  private void shrinkStoredLease() {
    DatabaseClasses used = inUse();
    if (!stored.exceeds(used)) {
      return;
    }
    try {
      StorageTransaction transaction = stored.begin();
      try {
        // Every read and commit under those leases is below the snapshot taken here, and therefore
        // below the write.
        var _ = CatalogStore.peekVersion(transaction);
        onReturned(transaction.readTimestamp());
        stored.shrink(transaction, used, isTimed());
      } finally {
        transaction.rollback();
      }
    } catch (HalcyonException e) {
      // The next renewal leaves them out, or the lease will expire.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("a lease was not given back");
    }
  }
}
