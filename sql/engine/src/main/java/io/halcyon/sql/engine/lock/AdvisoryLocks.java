package io.halcyon.sql.engine.lock;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.store.AdvisoryLockStore;
import io.halcyon.sql.catalog.store.AdvisoryLockStore.Holder;
import io.halcyon.sql.catalog.store.AdvisoryLockStore.Wait;
import io.halcyon.sql.context.AdvisoryLock;
import io.halcyon.sql.context.ClusterLocks;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statement.RetryControl;
import io.halcyon.sql.storage.LeaseRenewer;
import io.halcyon.sql.storage.Savepoints;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionRetries;
import io.halcyon.sql.storage.WaitTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The advisory locks of one session. Each lock is stored with a lease that is renewed while the
/// session lives, so the locks of a dead process become free when their leases expire. A session
/// that could not renew in time may have lost its locks, and all its further statements fail. The
/// session may notice that too late, so the leases also bound its commit timestamps (see {@link
/// #commitDeadline}).
///
/// Owned by the session's thread. Renewal runs on a separate thread.
public final class AdvisoryLocks implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AdvisoryLocks.class);
  private static final Duration LEASE_DURATION = Duration.ofSeconds(30);
  private static final long LEASE_TICKS = HlcTimestamp.packMillis(LEASE_DURATION.toMillis());
  private static final TransactionRetries RETRIES = TransactionRetries.afterConflicts(50);

  private final Storage storage;
  private final int database;
  private final PhysicalClock clock;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final LeaseRenewer renewer = new LeaseRenewer();
  // Guarded by this.
  private final Map<Name, HoldCounts> held = new LinkedHashMap<>();
  // The holder id, generated when the session takes its first lock.
  private long id;
  private boolean renewing;
  private volatile long renewedNanos;

  /// For each held lock, the timestamp until which its lease is known to last.
  private final Map<Name, Long> leaseExpiries = new ConcurrentHashMap<>();

  // An ambiguous commit under these locks may still happen up to this timestamp. Owned by the
  // session's thread.
  private long ambiguousCommitUntil;
  // The transaction-level locks, in acquisition order.
  private final List<AdvisoryLock> ofTransaction = new ArrayList<>();
  private final Savepoints<Integer> savepoints = new Savepoints<>();
  // The session-level locks acquired since the transaction began, and whether the statement must
  // not be
  // retried, for example because it released an earlier lock.
  private final List<AdvisoryLock> acquiredSinceBegin = new ArrayList<>();
  private boolean irreversible;
  private boolean reverted;

  private record Name(int space, long number) {}

  /// The hold counts of one lock, by mode and scope.
  private static final class HoldCounts {
    private int exclusive;
    private int shared;
    private int exclusiveOfTransaction;
    private int sharedOfTransaction;
    private boolean storedAsExclusive;

    private void add(AdvisoryLock lock, int count) {
      if (lock.ofTransaction()) {
        sharedOfTransaction += lock.shared() ? count : 0;
        exclusiveOfTransaction += lock.shared() ? 0 : count;
      } else {
        shared += lock.shared() ? count : 0;
        exclusive += lock.shared() ? 0 : count;
      }
    }

    private boolean isExclusive() {
      return exclusive + exclusiveOfTransaction > 0;
    }

    private boolean isFree() {
      return !isExclusive() && shared + sharedOfTransaction == 0;
    }
  }

  public AdvisoryLocks(Storage storage, int database, PhysicalClock clock) {
    this.database = database;
    this.storage = storage;
    this.clock = clock;
  }

  /// Checks that the session still holds its locks.
  ///
  /// @throws SqlError 57P01 if a lease may have expired
  public void requireHeld() {
    if (renewing && clock.monotonicNanos() - renewedNanos > LEASE_DURATION.toNanos() / 3 * 2) {
      throw new SqlError(
          SqlState.ADMIN_SHUTDOWN,
          "the session's advisory locks could not be renewed and may be lost: connect again");
    }
  }

  /// Returns the latest timestamp at which the session still holds all its locks. The session must
  /// not commit after it. A session that takes over an expired lock does so at a later timestamp,
  /// and therefore sees the writes.
  public long commitDeadline() {
    return leaseExpiries.isEmpty() ? Long.MAX_VALUE : Collections.min(leaseExpiries.values());
  }

  /// Records that a commit with a {@link #commitDeadline} has failed.
  public void onCommitFailed(long deadline, Failure failure) {
    if (deadline != Long.MAX_VALUE && failure instanceof Failure.Ambiguous) {
      ambiguousCommitUntil = Math.max(ambiguousCommitUntil, deadline);
    }
  }

  /// Acquires a lock, waiting for the sessions that hold it or asked earlier in a conflicting mode.
  ///
  /// @param giveUp polled while waiting; may throw
  /// @return false if `giveUp` ended the wait
  /// @throws SqlError 40P01 if waiting would deadlock
  public boolean lock(AdvisoryLock lock, SessionServices session, BooleanSupplier giveUp) {
    Name name = name(lock);
    id = id == 0 ? Holder.idFor(session.identity().processId()) : id;
    AdvisoryRequest request = new AdvisoryRequest(name.space(), name.number(), id, !lock.shared());
    if (tryLock(lock, request)) {
      return true;
    }
    if (giveUp.getAsBoolean()) {
      return false;
    }
    boolean granted = false;
    try {
      granted = await(lock, request, session, giveUp);
      return granted;
    } catch (SqlError e) {
      // A retry of the statement would cause the same deadlock.
      irreversible |= e.sqlState().equals(SqlState.DEADLOCK_DETECTED);
      throw e;
    } finally {
      if (!granted) {
        leaveQueue(name, request);
      }
    }
  }

  private boolean await(
      AdvisoryLock lock, AdvisoryRequest request, SessionServices session, BooleanSupplier giveUp) {
    Name name = name(lock);
    Wait wanted = new Wait(name.space(), name.number(), !lock.shared(), clock.millis());
    DeadlockWatch watch = new DeadlockWatch(session, clock);
    try (AdvisoryWait wait =
            new AdvisoryWait(
                storage,
                session.activity().sessions(),
                clock,
                session.identity().processId(),
                wanted);
        WaitTimer timer = storage.waitTimer()) {
      request.startWaiting();
      while (!tryLock(lock, request)) {
        if (giveUp.getAsBoolean()) {
          return false;
        }
        timer.waiting(
            new ClusterLocks.AdvisoryWait(
                lock.space(), lock.number(), lock.shared(), request.blockers()));
        // A cycle that only the order of the queue closes needs no victim.
        if (request.isBlockedOnlyByWaiters() && watch.isDue(DeadlockWatch.Remedy.SKIP_QUEUE)) {
          request.skipQueue();
        }
        wait.requireNoDeadlock();
        pause(request.nextPauseMillis());
      }
      return true;
    }
  }

  private void leaveQueue(Name name, AdvisoryRequest request) {
    try {
      var _ =
          transactWithRetries(
              name,
              transaction -> {
                request.leaveQueue(transaction);
                return true;
              });
    } catch (HalcyonException e) {
      // The place will expire.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("a waiter's place was left behind");
    }
  }

  /// Sleeps, but returns early if the session closes.
  public void pause(long millis) {
    try {
      var _ = closed.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"));
    }
  }

  private Name name(AdvisoryLock lock) {
    return new Name(AdvisoryLockStore.space(database, lock.space()), lock.number());
  }

  private synchronized boolean tryLock(AdvisoryLock lock, AdvisoryRequest request) {
    Name name = name(lock);
    HoldCounts known = held.get(name);
    boolean enough = known != null && (lock.shared() || known.isExclusive());
    if (!enough && !take(name, request)) {
      return false;
    }
    HoldCounts counts = held.computeIfAbsent(name, _ -> new HoldCounts());
    counts.add(lock, 1);
    counts.storedAsExclusive |= !lock.shared();
    (lock.ofTransaction() ? ofTransaction : acquiredSinceBegin).add(lock);
    if (!renewing) {
      renewing = true;
      renewer.start("sql-advisory-locks", LEASE_DURATION.dividedBy(4), _ -> renewAll());
    }
    return true;
  }

  private boolean take(Name name, AdvisoryRequest request) {
    long requestedNanos = clock.monotonicNanos();
    long until =
        transactWithRetries(name, transaction -> request.attempt(transaction, LEASE_TICKS));
    if (until == 0) {
      return false;
    }
    leaseExpiries.put(name, until);
    if (!renewing) {
      renewedNanos = requestedNanos;
    }
    return true;
  }

  /// An update of a lock's list of holders.
  private interface HolderUpdate {
    /// @param until the expiry timestamp of a lease that starts now
    /// @return whether the list was changed
    boolean apply(List<Holder> holders, long until);
  }

  private boolean updateHolders(Name name, HolderUpdate change) {
    OptionalLong term =
        transactWithRetries(
            name,
            transaction -> {
              List<Holder> holders =
                  new ArrayList<>(
                      AdvisoryLockStore.holders(transaction, name.space(), name.number()));
              long until = transaction.readTimestamp() + LEASE_TICKS;
              boolean changed = change.apply(holders, until);
              if (changed) {
                AdvisoryLockStore.write(transaction, name.space(), name.number(), holders);
              }
              return changed ? OptionalLong.of(until) : OptionalLong.empty();
            });
    term.ifPresent(until -> leaseExpiries.put(name, until));
    return term.isPresent();
  }

  /// A retry locks the queue, so that many sessions take turns instead of aborting each other.
  private <R> R transactWithRetries(Name name, Function<StorageTransaction, R> work) {
    return RETRIES.run(attempt ->
        storage.transact(transaction -> {
          if (attempt > 0) {
            AdvisoryLockStore.lockQueue(transaction, name.space(), name.number());
          }
          return work.apply(transaction);
        }));
  }

  /// Releases one hold of a session-level lock.
  ///
  /// @return whether the session held the lock
  public synchronized boolean unlock(AdvisoryLock lock) {
    Name name = name(lock);
    HoldCounts known = held.get(name);
    if (known == null || (lock.shared() ? known.shared : known.exclusive) == 0) {
      return false;
    }
    known.add(lock, -1);
    irreversible |= !acquiredSinceBegin.remove(lock);
    releaseUnused(name, known);
    return true;
  }

  /// Starts to track the session-level locks of a transaction, for {@link #revert}.
  public void onTransactionBegin() {
    acquiredSinceBegin.clear();
    irreversible = false;
    reverted = false;
  }

  /// See {@link RetryControl#revertAdvisoryLocks}.
  public boolean revert() {
    if (!irreversible) {
      reverted |= !acquiredSinceBegin.isEmpty();
      List.copyOf(acquiredSinceBegin).forEach(this::unlock);
    }
    return !irreversible;
  }

  public synchronized void unlockAll() {
    irreversible |= !held.isEmpty();
    acquiredSinceBegin.clear();
    Map.copyOf(held)
        .forEach((name, known) -> {
          known.exclusive = 0;
          known.shared = 0;
          releaseUnused(name, known);
        });
  }

  public void savepoint(String name) {
    savepoints.add(name, ofTransaction.size());
  }

  /// Releases the transaction-level locks acquired since a savepoint.
  public void rollbackTo(String name) {
    releaseFrom(savepoints.backTo(name));
  }

  public void release(String name) {
    savepoints.release(name);
  }

  /// Keeps the transaction-level locks for the transaction's next attempt, until that ends.
  ///
  /// @return false if {@link #revert} has released a lock, for which that attempt may have to wait
  public boolean onRestart() {
    savepoints.clear();
    return !reverted;
  }

  /// Releases all transaction-level locks.
  public void transactionEnded() {
    savepoints.clear();
    releaseFrom(0);
  }

  private void releaseFrom(int first) {
    // Avoid the monitor if possible: a renewal holds it for as long as the cluster does not
    // respond.
    if (ofTransaction.size() == first) {
      return;
    }
    synchronized (this) {
      while (ofTransaction.size() > first) {
        AdvisoryLock lock = ofTransaction.removeLast();
        HoldCounts known = Objects.requireNonNull(held.get(name(lock)));
        known.add(lock, -1);
        releaseUnused(name(lock), known);
      }
    }
  }

  /// Releases a lock, or downgrades it if only shared holds are left.
  private void releaseUnused(Name name, HoldCounts known) {
    boolean free = known.isFree();
    if (known.isExclusive() || !(free || known.storedAsExclusive)) {
      return;
    }
    known.storedAsExclusive = false;
    if (free) {
      held.remove(name);
    }
    try {
      // While an ambiguous commit may still happen, the lock stays as it is.
      var _ =
          updateHolders(
              name,
              (holders, until) ->
                  until - LEASE_TICKS > ambiguousCommitUntil
                      && holders.removeIf(holder -> holder.id() == id)
                      && (free || holders.add(new Holder(id, false, until))));
    } catch (HalcyonException e) {
      // The lock's lease will expire.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("an advisory lock was left behind");
    } finally {
      if (free) {
        leaseExpiries.remove(name);
      }
    }
  }

  /// Returns whether any lock is held.
  private synchronized boolean renewAll() {
    renewing = !held.isEmpty();
    long requestedNanos = clock.monotonicNanos();
    if (renewing && held.keySet().stream().allMatch(this::renew)) {
      renewedNanos = requestedNanos;
    }
    return renewing;
  }

  private boolean renew(Name name) {
    return updateHolders(
        name,
        (holders, until) -> {
          List<Holder> own = holders.stream().filter(holder -> holder.id() == id).toList();
          holders.removeAll(own);
          own.forEach(holder -> holders.add(new Holder(id, holder.exclusive(), until)));
          return !own.isEmpty();
        });
  }

  public synchronized boolean holdsAny() {
    return !held.isEmpty();
  }

  @Override
  public void close() {
    transactionEnded();
    unlockAll();
    renewer.close();
    closed.countDown();
  }
}
