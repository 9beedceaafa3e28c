package io.halcyon.sql.engine.catalog;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.catalog.store.DatabaseClasses;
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

/// Keeps other transactions from conflicting with a schema change (docs/adr/0016, 0048).
///
/// First a {@link CatalogFence} ends the catalog leases of the databases that the change concerns.
/// Without leases, transactions hold shared metadata locks on the tables that they use. The DDL
/// locks the affected tables exclusively: it waits for the current holders, and new transactions
/// wait for it, instead of one aborting the other.
///
/// Owned by the session's thread. A separate thread renews the fence.
public final class SchemaChangeBarrier implements AutoCloseable {
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final int TICKS_OF_RENEWAL = 3;
  private static final Duration BACKOFF_POLL = Duration.ofMillis(50);

  /// The longest time for which a fence is renewed.
  private static final Duration RENEWAL_TIME_MAX = Duration.ofHours(1);

  /// For how many ticks the DDL may wait for row locks while it holds exclusive metadata locks.
  private static final int TICKS_OF_LOCKING = 3;

  /// The initial and maximum duration of a lock attempt, during which new transactions are blocked.
  private static final Duration TRY_MIN = Duration.ofSeconds(1);

  private static final Duration TRY_MAX = Duration.ofSeconds(16);

  /// The pause between lock attempts, as a multiple of the attempt's duration.
  private static final int BACKOFF_FACTOR = 4;

  private final Storage storage;
  private final CatalogFence fence;
  private final PhysicalClock clock;
  private final BooleanSupplier locking;
  private final LeaseRenewer renewer = new LeaseRenewer();
  private final Set<Integer> lockedIds = new HashSet<>();
  private final TableUses tableUses;
  // The requests that were granted or given up on, in order.
  private final List<Request> requests = new ArrayList<>();
  private boolean gaveUp;
  private boolean renewing;
  // For how many consecutive ticks the DDL has waited for a row. Owned by the renewer.
  private int lockingTicks;

  // Locks that are held until the end, even while the DDL waits for a row.
  private final List<MetadataLocks> strictLocks = new ArrayList<>();

  // These two are guarded by this.
  private final List<MetadataLocks> exclusiveLocks = new ArrayList<>();
  private final List<MetadataLocks> sharedLocks = new ArrayList<>();

  /// @param holders those of the granted locks that may be released early
  private record Request(List<Integer> lockIds, List<MetadataLocks> holders, boolean strict) {}

  /// Creates a barrier for a change that may concern all databases.
  public SchemaChangeBarrier(
      Storage storage, CatalogLeases leases, PhysicalClock clock, BooleanSupplier locking) {
    this(storage, leases, clock, locking, DatabaseClasses.ALL);
  }

  /// @param locking whether the DDL's transaction may be waiting for a lock, or is overdue
  ///   (docs/internals/two-phase-commit.md#contention); called by any thread
  /// @param classes those of the tables that it will lock
  public SchemaChangeBarrier(
      Storage storage,
      CatalogLeases leases,
      PhysicalClock clock,
      BooleanSupplier locking,
      DatabaseClasses classes) {
    this.storage = storage;
    this.tableUses = storage.tableUses();
    this.fence = new CatalogFence(storage, leases, clock, classes);
    this.clock = clock;
    this.locking = locking;
  }

  /// See {@link CatalogFence#cover}.
  public boolean cover(DatabaseClasses classes) {
    return fence.cover(classes);
  }

  /// See {@link CatalogFence#raiseAndAwaitLeases}. Call {@link #close} after the commit.
  public void fenceAndAwaitLeases(Duration age) {
    if (!renewing) {
      renewing = true;
      renewer.start("sql-schema-change", TICK, this::onTick);
    }
    fence.raiseAndAwaitLeases(age);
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
      fence.remove();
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
      LockWaitTimeout.sleep(BACKOFF_POLL);
      try (MetadataLocks probe = new MetadataLocks(storage, LockStrength.UPDATE)) {
        busy = probe.acquireAvailable(busy);
      }
    }
  }

  /// See {@link CatalogFence#commit}.
  public long commit(TransactionLifecycle change, long bound) {
    return fence.commit(change, bound);
  }

  /// See {@link CatalogFence#commitAndRemove}.
  public long commitAndRemoveFence(StorageTransaction change, long bound) {
    return fence.commitAndRemove(change, bound);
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
      fence.renew();
    }
    return true;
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

  /// Releases the metadata locks and removes the fence.
  @Override
  public void close() {
    renewer.close();
    releaseLocks();
    strictLocks.forEach(tableUses::remove);
    strictLocks.forEach(MetadataLocks::close);
    fence.close();
  }
}
