package io.halcyon.sql.engine.catalog;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.load.Backoff;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.engine.lock.DeadlockWatch;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.lock.MetadataLocks;
import io.halcyon.sql.storage.LeaseRenewer;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TableUses;
import io.halcyon.sql.storage.TransactionLifecycle;
import io.halcyon.sql.storage.WaitTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps other transactions from conflicting with a schema change (docs/adr/0016, 0048).
///
/// First a fence is stored, so that no process acquires a catalog lease. Then this process releases
/// its own lease, and waits until all other leases are released or expired. It observes that in a
/// snapshot `s`, which also reads the catalog version. The DDL writes the version, so it commits
/// above `s` (T1), and above everything done under any lease. It must commit before the fence
/// expires.
///
/// Without leases, transactions hold shared metadata locks on the tables that they use. The DDL
/// locks the affected tables exclusively: it waits for the current holders, and new transactions
/// wait for it, instead of one aborting the other.
///
/// Owned by the session's thread. A separate thread renews the fence.
public final class SchemaChangeBarrier implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SchemaChangeBarrier.class);
  private static final long FENCE_MILLIS = 10_000;
  private static final Backoff POLLING = new Backoff(Duration.ofMillis(1), Duration.ofMillis(50));
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final int TICKS_OF_RENEWAL = 3;

  /// The longest time for which a fence is renewed.
  private static final Duration RENEWAL_TIME_MAX = Duration.ofHours(1);

  /// The longest extension of a fence for a slow commit.
  private static final Duration COMMIT_MAX = Duration.ofMinutes(10);

  /// For how many ticks the DDL may wait for row locks while it holds exclusive metadata locks.
  private static final int TICKS_OF_LOCKING = 3;

  /// The initial and maximum duration of a lock attempt, during which new transactions are blocked.
  private static final Duration TRY_MIN = Duration.ofSeconds(1);

  private static final Duration TRY_MAX = Duration.ofSeconds(16);

  /// The pause between lock attempts, as a multiple of the attempt's duration.
  private static final int BACKOFF_FACTOR = 4;

  private final Storage storage;

  private final CatalogLeases leases;
  private final PhysicalClock clock;
  private final BooleanSupplier locking;
  private final LeaseRenewer renewer = new LeaseRenewer();
  private final Set<Integer> lockedIds = new HashSet<>();
  private final TableUses tableUses;
  private final TimedLeases timedLeases;
  // The requests that were granted or given up on, in order.
  private final List<Request> requests = new ArrayList<>();
  private boolean gaveUp;
  private boolean renewing;
  // For how many consecutive ticks the DDL has waited for a row. Owned by the renewer.
  private int lockingTicks;
  private long notAfter;
  private boolean commitAmbiguous;

  // Locks that are held until the end, even while the DDL waits for a row.
  private final List<MetadataLocks> strictLocks = new ArrayList<>();

  // The remaining fields are guarded by this. `fence` is the stored expiry; 0 if no fence is
  // stored.
  private final List<MetadataLocks> exclusiveLocks = new ArrayList<>();
  private final List<MetadataLocks> sharedLocks = new ArrayList<>();
  private long fence;
  private long fenceId;
  private boolean renewalSuspended;

  /// @param holders those of the granted locks that may be released early
  private record Request(List<Integer> lockIds, List<MetadataLocks> holders, boolean strict) {}

  /// @param locking whether the DDL's transaction may be waiting for a lock, or is overdue
  ///   (docs/internals/two-phase-commit.md#contention); called by any thread
  public SchemaChangeBarrier(
      Storage storage, CatalogLeases leases, PhysicalClock clock, BooleanSupplier locking) {
    this.storage = storage;
    this.tableUses = storage.tableUses();
    this.timedLeases = new TimedLeases(storage, clock);
    this.leases = leases;
    this.clock = clock;
    this.locking = locking;
  }

  /// Raises the fence unless enough of it is left, and returns when no catalog lease is valid. Call
  /// {@link #close} after the commit.
  ///
  /// @param age the age of the DDL's transaction; a long transaction takes long to commit
  public void fenceAndAwaitLeases(Duration age) {
    long ticks =
        HlcTimestamp.packMillis(FENCE_MILLIS + Math.min(2 * age.toMillis(), COMMIT_MAX.toMillis()));
    long raised = storedOrNewFence(ticks);
    if (!renewing) {
      renewing = true;
      renewer.start("sql-schema-change", TICK, this::onTick);
    }
    leases.releaseForDdl();
    int polls = 0;
    long at = timestampWithoutLeases();
    // If most of the fence is used up, raise it again. The next poll sees any lease acquired after
    // the old fence expired.
    while (at == 0 || raised - at < ticks / 2) {
      if (at == 0) {
        try (WaitTimer timer = storage.waitTimer()) {
          timer.waiting();
          LockWaitTimeout.sleep(POLLING.delay(polls++));
        }
      } else {
        raised = raiseFence(ticks);
      }
      at = timestampWithoutLeases();
    }
    // Later renewals do not extend this bound, because nothing checks whether a lease was acquired
    // just before one.
    notAfter = raised;
    timedLeases.removeEnded();
  }

  /// Returns whether exclusive locks were acquired or given up on. A table's lock also covers its
  /// writers' lock.
  boolean holds(Collection<Integer> wanted) {
    return wanted.stream().allMatch(this::holds);
  }

  /// Returns whether a single attempt to lock tables has failed.
  public boolean hasGivenUp() {
    return gaveUp;
  }

  private boolean holds(int lockId) {
    return lockedIds.contains(lockId) || lockedIds.contains(MetadataLocks.table(lockId));
  }

  /// When a transaction that cannot back off stops waiting.
  public enum WaitLimit {
    /// It proceeds without the locks after a second.
    ONE_SECOND,
    /// It proceeds without the locks once it is in a deadlock.
    DEADLOCK,
    /// It never proceeds without the locks, nor releases them early. A deadlock fails one side.
    STRICT
  }

  /// How DDL waits for metadata locks.
  ///
  /// @param holdsRows whether the transaction may have locked rows
  /// @param beforeAttempt runs before each attempt
  /// @param whileWaiting runs periodically
  /// @param onBackOff releases whatever else the tables' users may be waiting for
  public record WaitPolicy(
      boolean holdsRows,
      WaitLimit limit,
      Runnable beforeAttempt,
      Runnable whileWaiting,
      Runnable onBackOff) {}

  /// Locks tables exclusively until {@link #close}, waiting until no other transaction uses them.
  /// While it waits for a long transaction, it backs off and lets the others run most of the time.
  ///
  /// DDL that may hold a lock which those transactions need would wait forever. It therefore tries
  /// once, up to its {@link WaitLimit}. If it proceeds without the locks, one side will get a
  /// serialization failure.
  ///
  /// @param tables the tables' locks, or only their {@linkplain MetadataLocks#writerLocks writers'
  ///   locks}
  public void lockExclusive(
      Collection<Integer> tables, WaitPolicy policy, LockWaitTimeout timeout) {
    if (holds(tables)) {
      return;
    }
    if (Lists.any(
        tables, lockId -> !holds(lockId) && holds(MetadataLocks.writerLocks(List.of(lockId))))) {
      // The DDL's own shared lock on the table would block it.
      releaseSharedLocks();
    }
    boolean once = policy.holdsRows() || !lockedIds.isEmpty();
    List<Integer> missing = tables.stream().filter(lockId -> !holds(lockId)).toList();
    tableUses.record(missing, TableUses.Kind.AWAITS_CHANGE, missing);
    Runnable checkTimeout = timeout.startWait();
    try (WaitTimer timer = storage.waitTimer()) {
      Runnable waiting =
          () -> {
            timer.waiting();
            checkTimeout.run();
            policy.whileWaiting().run();
          };
      var request = new Request(missing, new ArrayList<>(), policy.limit() == WaitLimit.STRICT);
      lockWithBackoff(request, once, waiting, policy, timeout);
      requests.add(request);
      lockedIds.addAll(missing);
      tableUses.record(this, TableUses.Kind.CHANGES, lockedIds);
      if (policy.limit() == WaitLimit.STRICT) {
        tableUses.record(strictLocks.getLast(), TableUses.Kind.CHANGES, missing);
      }
    } finally {
      tableUses.remove(missing);
    }
  }

  private void lockWithBackoff(
      Request request, boolean once, Runnable waiting, WaitPolicy policy, LockWaitTimeout timeout) {
    Duration span = TRY_MIN;
    while (true) {
      fenceAndAwaitLeases(Duration.ZERO);
      policy.beforeAttempt().run();
      DeadlockWatch watch = timeout.watchForDeadlock();
      BooleanSupplier inTime = waitAtMost(span, waiting);
      BooleanSupplier keepWaiting =
          once && policy.limit() != WaitLimit.ONE_SECOND
              ? () -> {
                waiting.run();
                if (policy.limit() == WaitLimit.STRICT) {
                  watch.failIfDue();
                  return true;
                }
                return !watch.isDue(DeadlockWatch.Remedy.PROCEED_WITHOUT_LOCK);
              }
              : () ->
                  inTime.getAsBoolean()
                      && !(watch.isExact() && watch.isDue(DeadlockWatch.Remedy.BACK_OFF));
      boolean locked = tryLock(request, keepWaiting);
      if (locked || once) {
        gaveUp |= !locked;
        return;
      }
      removeFence();
      policy.onBackOff().run();
      backOff(request.lockIds(), waitAtMost(span.multipliedBy(BACKOFF_FACTOR), waiting));
      span = span.compareTo(TRY_MAX) < 0 ? span.multipliedBy(2) : span;
    }
  }

  private BooleanSupplier waitAtMost(Duration span, Runnable waiting) {
    long since = clock.monotonicNanos();
    return () -> {
      waiting.run();
      return clock.monotonicNanos() - since < span.toNanos();
    };
  }

  private boolean tryLock(Request request, BooleanSupplier keepWaiting) {
    List<Integer> tables = request.lockIds();
    MetadataLocks taken = new MetadataLocks(storage, LockStrength.UPDATE);
    // DDL that blocks only writers shares the table's lock like a reader, so that it still excludes
    // other DDL.
    MetadataLocks shared = new MetadataLocks(storage, LockStrength.SHARE);
    boolean all = false;
    try {
      all =
          shared.acquire(
                  MetadataLocks.tables(Lists.filter(tables, MetadataLocks::isWriterLock)),
                  keepWaiting)
              && taken.acquire(tables, keepWaiting);
      return all;
    } finally {
      if (all) {
        synchronized (this) {
          request.holders().addAll(List.of(taken, shared));
          (request.strict() ? strictLocks : exclusiveLocks).add(taken);
          sharedLocks.add(shared);
        }
      } else {
        taken.close();
        shared.close();
      }
    }
  }

  /// Returns the number of requests for locks that have not been released.
  int requestCount() {
    return requests.size();
  }

  /// Releases the locks of the requests after the first `count`, and returns their ids.
  ///
  /// @param kept selects the locks whose requests stay
  synchronized List<Integer> releaseAfter(int count, Predicate<Integer> kept) {
    List<Integer> released = new ArrayList<>();
    for (int i = requests.size() - 1; i >= count; i--) {
      Request request = requests.get(i);
      if (!request.strict() && !Lists.any(request.lockIds(), kept)) {
        request.holders().forEach(MetadataLocks::close);
        exclusiveLocks.removeAll(request.holders());
        sharedLocks.removeAll(request.holders());
        request.lockIds().forEach(lockedIds::remove);
        released.addAll(request.lockIds());
        requests.remove(i);
      }
    }
    tableUses.record(this, TableUses.Kind.CHANGES, lockedIds);
    return released;
  }

  /// Returns when each lock has been seen free, or `keepWaiting` returns false.
  private void backOff(List<Integer> tables, BooleanSupplier keepWaiting) {
    List<Integer> busy = tables;
    while (!busy.isEmpty() && keepWaiting.getAsBoolean()) {
      LockWaitTimeout.sleep(POLLING.max());
      try (MetadataLocks probe = new MetadataLocks(storage, LockStrength.UPDATE)) {
        busy = probe.acquireAvailable(busy);
      }
    }
  }

  /// Commits the DDL before its fence expires, and returns the timestamp. After an ambiguous commit
  /// the fence is left to expire, because a lease acquired in the meantime would miss the DDL.
  ///
  /// @param bound a further upper bound for the commit timestamp
  public long commit(TransactionLifecycle change, long bound) {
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
  public long commitAndRemoveFence(StorageTransaction change, long bound) {
    // A renewal would wait for the commit, and could not extend its bound.
    long id = suspendRenewal();
    boolean committed = false;
    try {
      LeaseStore.removeFence(change, id);
      long at = commit(change, bound);
      committed = true;
      return at;
    } finally {
      resumeRenewal(committed);
    }
  }

  private synchronized long suspendRenewal() {
    renewalSuspended = true;
    return fenceId;
  }

  private synchronized void resumeRenewal(boolean fenceRemoved) {
    renewalSuspended = false;
    if (fenceRemoved) {
      fence = 0;
    }
  }

  /// Each new fence has its own key, so that a late removal of an earlier one cannot affect it.
  private synchronized long storedOrNewFence(long ticks) {
    if (fence != 0) {
      return fence;
    }
    fenceId = Randomness.identity();
    return raiseFence(ticks);
  }

  private synchronized long raiseFence(long ticks) {
    long id = fenceId;
    long before = fence;
    fence =
        storage.transact(transaction -> {
          var _ = CatalogStore.peekVersion(transaction);
          long until = Math.max(before, transaction.readTimestamp() + ticks);
          LeaseStore.putFence(transaction, id, until);
          return until;
        });
    return fence;
  }

  /// Renews the fence, without which writers would acquire leases and bypass the metadata locks.
  /// Releases those locks if the DDL waits for a row: the row's holder may be waiting for them, and
  /// deadlock detection would not notice.
  private boolean onTick(long tick) {
    // Bounded, in case a session leaks its transaction.
    if (tick >= RENEWAL_TIME_MAX.dividedBy(TICK)) {
      return false;
    }
    lockingTicks = locking.getAsBoolean() ? lockingTicks + 1 : 0;
    if (lockingTicks >= TICKS_OF_LOCKING) {
      releaseLocks();
    }
    if (tick % TICKS_OF_RENEWAL == 0) {
      renew();
    }
    return true;
  }

  private synchronized void renew() {
    if (fence != 0 && !renewalSuspended) {
      var _ = raiseFence(HlcTimestamp.packMillis(FENCE_MILLIS));
    }
  }

  private synchronized void releaseSharedLocks() {
    sharedLocks.forEach(MetadataLocks::close);
    sharedLocks.clear();
  }

  private synchronized void releaseLocks() {
    releaseSharedLocks();
    exclusiveLocks.forEach(MetadataLocks::close);
    exclusiveLocks.clear();
    tableUses.remove(this);
  }

  /// Returns the timestamp of a snapshot in which no lease is valid; 0 if one still is.
  private long timestampWithoutLeases() {
    return storage.readSnapshot(transaction -> {
      List<LeaseStore.ExpiringEntry> stored = LeaseStore.leasesReadingVersion(transaction);
      boolean held =
          timedLeases.anyMayBeInUse(stored)
              || Lists.any(stored, lease -> lease.until() >= transaction.readTimestamp());
      return held ? 0 : transaction.readTimestamp();
    });
  }

  /// Releases the metadata locks and removes the fence.
  @Override
  public void close() {
    renewer.close();
    releaseLocks();
    strictLocks.forEach(tableUses::remove);
    strictLocks.forEach(MetadataLocks::close);
    if (!commitAmbiguous) {
      removeFence();
    }
  }

  private synchronized void removeFence() {
    if (fence == 0) {
      return;
    }
    fence = 0;
    long id = fenceId;
    try {
      storage.update(transaction -> LeaseStore.removeFence(transaction, id));
    } catch (HalcyonException e) {
      // The fence will expire.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("a fence was left behind");
    }
  }
}
