package io.halcyon.sql.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.store.AdvisoryLockStore;
import io.halcyon.sql.catalog.store.AdvisoryLockStore.Holder;
import io.halcyon.sql.catalog.store.AdvisoryLockStore.Wait;
import io.halcyon.sql.context.AdvisoryLock;
import io.halcyon.sql.context.ClusterLocks;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.statement.EngineSession;
import io.halcyon.sql.storage.Savepoints;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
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

/// The advisory locks of one session. They are stored, with a term that is renewed as long as the
/// session lives: those of a process that dies are free again when it has passed. A session whose
/// locks could not be renewed in time may have lost them to others, and can do nothing more. It may
/// learn of that too late, so its commits are bound to the terms as well (see {@link #commit}).
///
/// Owned by the session's thread, but for the renewal, which has a thread of its own.
final class AdvisoryLocks implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AdvisoryLocks.class);
  private static final Duration TERM = Duration.ofSeconds(30);
  private static final long TERM_TICKS = HlcTimestamp.packMillis(TERM.toMillis());
  private static final long PAUSE_MILLIS_MAX = 100;
  private static final int TRIES = 50;

  private final Storage storage;
  private final int database;
  private final PhysicalClock clock;
  private final CountDownLatch closed = new CountDownLatch(1);
  // Guarded by this.
  private final Map<Name, Held> held = new LinkedHashMap<>();
  // Drawn when the session first locks.
  private long id;
  private boolean renewing;
  private volatile long renewedNanos;

  /// The timestamps to which the terms of what is held are known to last.
  private final Map<Name, Long> terms = new ConcurrentHashMap<>();

  // The session's thread's. Up to the timestamp a commit under the locks may still happen.
  private long unsettledUntil;
  // The transaction's locks in the order in which they were taken.
  private final List<AdvisoryLock> ofTransaction = new ArrayList<>();
  private final Savepoints<Integer> savepoints = new Savepoints<>();
  // Since the mark: the session's locks that were taken, and whether the statement must not run
  // again, as after releasing an earlier one.
  private final List<AdvisoryLock> gained = new ArrayList<>();
  private boolean irreversible;
  // The sessions that were in the way of the last attempt to lock.
  private List<Integer> blockers = List.of();

  private record Name(int space, long number) {}

  /// How often a lock is held in which way.
  private static final class Held {
    private int exclusive;
    private int shared;
    private int exclusiveOfTransaction;
    private int sharedOfTransaction;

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

  AdvisoryLocks(Storage storage, int database, PhysicalClock clock) {
    this.database = database;
    this.storage = storage;
    this.clock = clock;
  }

  /// Makes sure that what was locked still is.
  ///
  /// @throws SqlError 57P01 if that is in doubt
  void requireHeld() {
    if (renewing && clock.monotonicNanos() - renewedNanos > TERM.toNanos() / 3 * 2) {
      throw new SqlError(
          SqlState.ADMIN_SHUTDOWN,
          "the session's advisory locks could not be renewed and may be lost: connect again");
    }
  }

  /// Commits at a timestamp at which the session still has all its locks, and returns that. Whoever
  /// takes one of them for lost does so at a later one, and sees what was written.
  long commit(EngineTransaction transaction) {
    if (terms.isEmpty()) {
      return transaction.commit(Long.MAX_VALUE);
    }
    long until = Collections.min(terms.values());
    try {
      return transaction.commit(until);
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.Ambiguous) {
        unsettledUntil = Math.max(unsettledUntil, until);
      }
      throw e;
    }
  }

  /// Takes a lock as soon as nobody is in the way.
  ///
  /// @param giveUp asked while waiting; may throw
  /// @return false if it has given up
  /// @throws SqlError 40P01 if waiting would be a deadlock
  boolean lock(AdvisoryLock lock, SessionServices session, BooleanSupplier giveUp) {
    Name name = name(lock);
    Wait wanted = new Wait(name.space(), name.number(), !lock.shared(), clock.millis());
    try (AdvisoryWait wait =
            new AdvisoryWait(storage, session.sessions(), clock, session.processId(), wanted);
        WaitTimer timer = storage.waitTimer()) {
      for (long pause = 1;
          !tryLock(lock, session.processId());
          pause = Math.min(2 * pause, PAUSE_MILLIS_MAX)) {
        if (giveUp.getAsBoolean()) {
          return false;
        }
        timer.waiting(
            new ClusterLocks.AdvisoryWait(lock.space(), lock.number(), lock.shared(), blockers));
        wait.requireNoDeadlock();
        pause(pause);
      }
      return true;
    } catch (SqlError e) {
      // Run again, the statement would close the same cycle.
      irreversible |= e.sqlState().equals(SqlState.DEADLOCK_DETECTED);
      throw e;
    }
  }

  /// Waits, unless the session ends.
  void pause(long millis) {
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

  private synchronized boolean tryLock(AdvisoryLock lock, int processId) {
    id = id == 0 ? Holder.idFor(processId) : id;
    Name name = name(lock);
    Held known = held.get(name);
    boolean enough = known != null && (lock.shared() || known.isExclusive());
    if (!enough && !take(name, !lock.shared())) {
      return false;
    }
    held.computeIfAbsent(name, _ -> new Held()).add(lock, 1);
    (lock.ofTransaction() ? ofTransaction : gained).add(lock);
    if (!renewing) {
      renewing = true;
      Thread.ofVirtual().name("halcyon-sql-advisory-locks").start(this::renew);
    }
    return true;
  }

  private boolean take(Name name, boolean exclusive) {
    long asked = clock.monotonicNanos();
    boolean taken =
        stored(
            name,
            (holders, until) -> {
              blockers =
                  holders.stream()
                      .filter(holder -> holder.id() != id && (exclusive || holder.exclusive()))
                      .map(Holder::processId)
                      .toList();
              boolean free = blockers.isEmpty();
              if (free) {
                holders.removeIf(holder -> holder.id() == id);
                holders.add(new Holder(id, exclusive, until));
              }
              return free;
            });
    if (taken && !renewing) {
      renewedNanos = asked;
    }
    return taken;
  }

  /// Changes who has a lock.
  private interface Change {
    /// @param until the timestamp to which a term lasts that begins now
    /// @return whether anything is changed
    boolean apply(List<Holder> holders, long until);
  }

  private boolean stored(Name name, Change change) {
    OptionalLong term =
        repeated(transaction -> {
          List<Holder> holders =
              new ArrayList<>(AdvisoryLockStore.holders(transaction, name.space(), name.number()));
          long until = transaction.readTimestamp() + TERM_TICKS;
          boolean changed = change.apply(holders, until);
          if (changed) {
            AdvisoryLockStore.write(transaction, name.space(), name.number(), holders);
          }
          return changed ? OptionalLong.of(until) : OptionalLong.empty();
        });
    term.ifPresent(until -> terms.put(name, until));
    return term.isPresent();
  }

  private <R> R repeated(Function<StorageTransaction, R> work) {
    for (int attempt = 1; ; attempt++) {
      try {
        return storage.transact(work);
      } catch (HalcyonException e) {
        boolean lost =
            e.failure() instanceof Failure.MustRestart || e.failure() instanceof Failure.Conflicted;
        if (!lost || attempt == TRIES) {
          throw e;
        }
      }
    }
  }

  /// Releases a lock of the session once.
  ///
  /// @return whether it had it
  synchronized boolean unlock(AdvisoryLock lock) {
    Name name = name(lock);
    Held known = held.get(name);
    if (known == null || (lock.shared() ? known.shared : known.exclusive) == 0) {
      return false;
    }
    known.add(lock, -1);
    irreversible |= !gained.remove(lock);
    releaseIfFree(name, known);
    return true;
  }

  /// See {@link EngineSession#markLocks}.
  void mark() {
    gained.clear();
    irreversible = false;
  }

  /// See {@link EngineSession#revertLocks}.
  boolean revert() {
    if (!irreversible) {
      List.copyOf(gained).forEach(this::unlock);
    }
    return !irreversible;
  }

  synchronized void unlockAll() {
    irreversible |= !held.isEmpty();
    gained.clear();
    Map.copyOf(held)
        .forEach((name, known) -> {
          known.exclusive = 0;
          known.shared = 0;
          releaseIfFree(name, known);
        });
  }

  void savepoint(String name) {
    savepoints.add(name, ofTransaction.size());
  }

  /// Releases the transaction's locks that were taken since a savepoint.
  void rollbackTo(String name) {
    releaseFrom(savepoints.backTo(name));
  }

  void release(String name) {
    savepoints.release(name);
  }

  /// The transaction has ended.
  void transactionEnded() {
    savepoints.clear();
    releaseFrom(0);
  }

  private void releaseFrom(int first) {
    // A renewal keeps the monitor for as long as the cluster does not answer.
    if (ofTransaction.size() == first) {
      return;
    }
    synchronized (this) {
      while (ofTransaction.size() > first) {
        AdvisoryLock lock = ofTransaction.removeLast();
        Held known = Objects.requireNonNull(held.get(name(lock)));
        known.add(lock, -1);
        releaseIfFree(name(lock), known);
      }
    }
  }

  private void releaseIfFree(Name name, Held known) {
    if (!known.isFree()) {
      return;
    }
    held.remove(name);
    try {
      // Else its term passes.
      var _ =
          stored(
              name,
              (holders, until) ->
                  until - TERM_TICKS > unsettledUntil
                      && holders.removeIf(holder -> holder.id() == id));
    } catch (HalcyonException e) {
      // Its term passes.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("an advisory lock was left behind");
    } finally {
      terms.remove(name);
    }
  }

  private void renew() {
    while (true) {
      try {
        if (closed.await(TERM.toMillis() / 4, TimeUnit.MILLISECONDS)) {
          return;
        }
      } catch (InterruptedException e) {
        return;
      }
      synchronized (this) {
        if (held.isEmpty()) {
          renewing = false;
          return;
        }
        long asked = clock.monotonicNanos();
        if (held.keySet().stream().allMatch(this::renewed)) {
          renewedNanos = asked;
        }
      }
    }
  }

  private boolean renewed(Name name) {
    try {
      return stored(
          name,
          (holders, until) -> {
            List<Holder> own = holders.stream().filter(holder -> holder.id() == id).toList();
            holders.removeAll(own);
            own.forEach(holder -> holders.add(new Holder(id, holder.exclusive(), until)));
            return !own.isEmpty();
          });
    } catch (HalcyonException e) {
      log.atDebug().addKeyValue("problem", e.getMessage()).log("an advisory lock was not renewed");
      return false;
    }
  }

  @Override
  public void close() {
    transactionEnded();
    unlockAll();
    closed.countDown();
  }
}
