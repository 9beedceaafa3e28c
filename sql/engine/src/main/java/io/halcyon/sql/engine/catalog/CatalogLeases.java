package io.halcyon.sql.engine.catalog;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages this process's catalog lease. While the lease is valid, transactions need not read the
/// catalog version. Modeled on F1's schema leases (Rae et al., *Online, Asynchronous Schema Change
/// in F1*, 2013, section 3), but expiry is a database timestamp, so no clock is trusted
/// (docs/adr/0016).
///
/// The lease is acquired in the background when transactions need one. It is renewed early, so that
/// it outlasts a failover of the catalog's shard. It is released when it has long been idle, or
/// when a {@link SchemaChangeBarrier} has raised a fence. Thread-safe.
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
  private static final Duration STRETCHED_MAX = Duration.ofMinutes(1);

  private final Storage storage;
  private final Function<StorageTransaction, LayoutCache> layouts;
  private final TableCache tables;
  private final Duration duration;
  private final LongSupplier nanoTime;
  private final PhysicalClock clock;
  private final long holder = Randomness.identity();
  private final AtomicBoolean requestInFlight = new AtomicBoolean();
  // Serializes changes of this process's stored lease row, and guards the three fields below.
  private final Object storedLeaseLock = new Object();
  private final Set<CatalogLease> draining = new HashSet<>();
  private final Set<CatalogLease> drained = new HashSet<>();
  private boolean stored;
  // Not guarded by `storedLeaseLock`, which is held during calls to the cluster. Raised before a
  // commit ends.
  private final AtomicLong ambiguousCommitUntil = new AtomicLong();
  private volatile @Nullable CatalogLease current;
  private volatile long notBeforeNanos;
  private volatile long usedNanos;
  private volatile boolean closed;
  // Written under `storedLeaseLock`.
  private long latestExpiry;
  // The longest term since the lease was last removed. An earlier term stays in use if the outcome
  // of its renewal is unknown.
  private long longestMillis;

  /// @param layouts returns the layouts of the catalog version that a transaction reads
  /// @param duration the lease duration; zero disables leases
  public CatalogLeases(
      Storage storage,
      Function<StorageTransaction, LayoutCache> layouts,
      TableCache tables,
      Duration duration,
      PhysicalClock clock) {
    this.tables = tables;
    this.storage = storage;
    this.layouts = layouts;
    this.duration = duration;
    this.nanoTime = clock::monotonicNanos;
    this.clock = clock;
    this.notBeforeNanos = nanoTime.getAsLong();
    this.usedNanos = notBeforeNanos;
  }

  /// Returns the rows of the cached tables, which are loaded when a lease is granted.
  public TableCache tables() {
    return tables;
  }

  /// Registers a user of the lease and returns the lease; null if none is valid now. Never blocks.
  public @Nullable CatalogLease enter() {
    if (duration.isZero() || closed) {
      return null;
    }
    CatalogLease lease = current;
    long now = nanoTime.getAsLong();
    // Written rarely, because all statements read it.
    if (now - usedNanos > renewalNanos()) {
      usedNanos = now;
    }
    if (lease == null || now - lease.term().takenNanos() > renewalNanos(lease.term())) {
      acquireInBackground(now);
    }
    // The local clock only decides whether the lease is worth trying. Correctness depends on it
    // only
    // for reads of cached tables; see `TimedLeases`.
    return lease != null && isValid(lease, now) && lease.enter() ? lease : null;
  }

  /// Returns the lease without registering a user; null if none is valid now.
  public @Nullable CatalogLease current() {
    CatalogLease lease = current;
    return lease != null && isValid(lease) ? lease : null;
  }

  /// Returns whether a lease shows that the roles and databases of a committed catalog version are
  /// still current. Never blocks.
  public boolean coversSharedObjectsOf(long version) {
    CatalogLease lease = current();
    return lease != null && lease.version() == version;
  }

  private long renewalNanos() {
    return duration.toNanos() / RENEWALS_PER_LEASE;
  }

  private static long renewalNanos(CatalogLease.Term term) {
    return lengthNanos(term) / RENEWALS_PER_LEASE;
  }

  private static long lengthNanos(CatalogLease.Term term) {
    return HlcTimestamp.millisOf(term.expiry() - term.readAt()) * 1_000_000;
  }

  /// Returns the expiry for a lease that is taken now. A process that lacks CPU takes a longer one,
  /// because it would otherwise do little but renew. DDL waits for the stored expiry, which never
  /// goes back, since transactions may rely on an earlier term.
  private long nextExpiry(long readAt) {
    long millis = duration.toMillis();
    if (clock.lacksCpu()) {
      millis = Math.max(millis, Math.min(millis * clock.slowdown(), STRETCHED_MAX.toMillis()));
    }
    latestExpiry = Math.max(latestExpiry, readAt + HlcTimestamp.packMillis(millis));
    return latestExpiry;
  }

  /// Returns whether, by the local clock, a lease will block DDL for a while longer.
  public boolean isValid(CatalogLease lease) {
    return isValid(lease, nanoTime.getAsLong());
  }

  private boolean isValid(CatalogLease lease, long now) {
    long margin = Math.min(duration.toNanos() / 4, MARGIN_MAX.toNanos());
    CatalogLease.Term term = lease.term();
    return !lease.revoked() && now - term.takenNanos() <= lengthNanos(term) - margin;
  }

  private static Thread inBackground(Runnable work) {
    return Thread.ofVirtual().name("halcyon-sql-catalog-lease").start(work);
  }

  /// Requests renewal of a lease until it is granted or the current term is about to expire.
  private void renewAfter(CatalogLease lease, CatalogLease.Term term) {
    while (!lease.closed() && lease.term().equals(term)) {
      long now = nanoTime.getAsLong();
      long untilDue = term.takenNanos() + renewalNanos(term) - now;
      if (now - usedNanos > IDLE_LENGTHS * duration.toNanos() && !lease.hasUsers()) {
        release(Duration.ZERO);
      } else if (!isValid(lease, now)) {
        var _ = lockTablesOfUsers(lease);
        return;
      } else if (untilDue <= 0) {
        acquireInBackground(now);
      }
      LockSupport.parkNanos(
          untilDue > 0 ? untilDue : Math.min(RETRY.toNanos() * clock.slowdown(), renewalNanos()));
    }
  }

  /// Acquires metadata locks for the users of a lease, so that DDL continues to wait for them.
  private static List<Thread> lockTablesOfUsers(CatalogLease lease) {
    return Lists.map(lease.userLocks(), sharedLocks -> inBackground(sharedLocks::acquireAvailable));
  }

  private void acquireInBackground(long now) {
    if (now - notBeforeNanos < 0
        || requestInFlight.get()
        || !requestInFlight.compareAndSet(false, true)) {
      return;
    }
    inBackground(() -> {
      try {
        acquire();
      } catch (HalcyonException | SqlError e) {
        // Without a lease, transactions read the catalog version.
        log.atDebug().addKeyValue("problem", e.getMessage()).log("no lease of the catalog");
        LockSupport.parkNanos(RETRY.toNanos());
      } finally {
        requestInFlight.set(false);
      }
    });
  }

  private void delayNextAcquire(Duration pause) {
    notBeforeNanos = nanoTime.getAsLong() + pause.toNanos();
  }

  /// Acquires or renews the lease, unless there is a fence.
  private void acquire() {
    if (!tryAcquire()) {
      releaseForDdl();
    }
  }

  /// Returns false if there is a fence, or the process is stopping.
  private boolean tryAcquire() {
    synchronized (storedLeaseLock) {
      long requestedNanos = nanoTime.getAsLong();
      StorageTransaction transaction = storage.begin(TransactionMode.DEFAULT);
      try {
        LayoutCache read = layouts.apply(transaction);
        List<LeaseStore.ExpiringEntry> fences = LeaseStore.fences(transaction);
        long readAt = transaction.readTimestamp();
        if (closed || fences.stream().anyMatch(fence -> fence.until() >= readAt)) {
          return false;
        }
        long until = nextExpiry(readAt);
        longestMillis = Math.max(longestMillis, HlcTimestamp.millisOf(until - readAt));
        LeaseStore.putLease(
            transaction, holder, until, read.snapshot().hasCachedTables() ? longestMillis : 0);
        transaction.commit();
        onGranted(read, new CatalogLease.Term(readAt, until, requestedNanos));
        return true;
      } finally {
        transaction.rollback();
      }
    }
  }

  private void onGranted(LayoutCache read, CatalogLease.Term term) {
    CatalogLease old = current;
    CatalogLease lease;
    if (old != null && old.version() == read.snapshot().version()) {
      lease = old;
      lease.extend(term);
    } else {
      if (old != null) {
        retire(old);
      }
      lease = new CatalogLease(read, term);
      current = lease;
    }
    stored = true;
    tables.refresh(read.snapshot().whole(), term.readAt());
    drained.forEach(each -> each.onReturned(term.readAt()));
    drained.clear();
    inBackground(() -> renewAfter(lease, term));
  }

  private void retire(CatalogLease lease) {
    lease.close();
    if (lease.hasUsers()) {
      draining.add(lease);
      inBackground(() -> drain(lease));
    }
  }

  /// Revokes a closed lease and releases it, without waiting for open transactions to end.
  private void drain(CatalogLease lease) {
    waitWhile(lease::hasUsers, GRACE);
    lease.revoke();
    List<Thread> locking = lockTablesOfUsers(lease);
    waitWhile(() -> lease.hasCommitInFlight() || Lists.any(locking, Thread::isAlive), duration);
    if (lease.hasCommitInFlight()) {
      recordAmbiguousCommit(lease.term().expiry());
    }
    synchronized (storedLeaseLock) {
      draining.remove(lease);
      if (stored) {
        drained.add(lease);
      }
    }
    removeStoredLease();
  }

  private static void waitWhile(BooleanSupplier condition, Duration limit) {
    for (long left = limit.dividedBy(POLL); left > 0 && condition.getAsBoolean(); left--) {
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /// Records that an ambiguous commit may still rely on the lease up to a timestamp. The stored
  /// lease must last until then.
  public void recordAmbiguousCommit(long until) {
    ambiguousCommitUntil.accumulateAndGet(until, Math::max);
  }

  /// Releases the lease for DDL, immediately if it has no users. More DDL is likely to follow, so
  /// the next lease is acquired only after a pause.
  public void releaseForDdl() {
    release(Duration.ofNanos(2 * renewalNanos()));
  }

  /// Treats the lease as long unused. It is then released instead of renewed, unless a transaction
  /// uses it first. That includes a lease that is still being acquired. Never blocks.
  public void markIdle() {
    usedNanos = nanoTime.getAsLong() - (IDLE_LENGTHS + 1) * duration.toNanos();
  }

  /// Releases the lease permanently, so that DDL on other routers need not wait for its expiry.
  public void close() {
    closed = true;
    waitWhile(inBackground(this::releaseForDdl)::isAlive, CLOSE_WAIT);
  }

  private void release(Duration pause) {
    synchronized (storedLeaseLock) {
      CatalogLease lease = current;
      current = null;
      delayNextAcquire(pause);
      if (lease != null) {
        retire(lease);
      }
    }
    removeStoredLease();
  }

  /// Removes this process's stored lease if no transaction relies on it.
  private void removeStoredLease() {
    synchronized (storedLeaseLock) {
      if (!stored || current != null || !draining.isEmpty()) {
        return;
      }
      stored = false;
      longestMillis = 0;
      try {
        storage.update(this::removeStoredLease);
      } catch (HalcyonException e) {
        // The lease will expire.
        log.atDebug().addKeyValue("problem", e.getMessage()).log("a lease was not given back");
      }
    }
  }

  private void removeStoredLease(ReadsAndWrites transaction) {
    // Every read and commit under the lease is below the snapshot taken here, and therefore below
    // the removal.
    var _ = LeaseStore.leases(transaction);
    drained.forEach(lease -> lease.onReturned(transaction.readTimestamp()));
    drained.clear();
    long unsettled = ambiguousCommitUntil.get();
    if (unsettled >= transaction.readTimestamp()) {
      LeaseStore.putLease(transaction, holder, unsettled, 0);
    } else {
      LeaseStore.removeLease(transaction, holder);
    }
  }
}
