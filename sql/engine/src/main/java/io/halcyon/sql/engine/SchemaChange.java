package io.halcyon.sql.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TableUses;
import io.halcyon.sql.storage.WaitTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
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
final class SchemaChange implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SchemaChange.class);
  private static final long FENCE_MILLIS = 10_000;
  private static final long PAUSE_MILLIS_MAX = 50;
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final int TICKS_OF_RENEWAL = 3;

  /// The longest time for which a fence is renewed.
  private static final Duration KEPT = Duration.ofHours(1);

  /// The longest extension of a fence for a slow commit.
  private static final Duration COMMIT_MAX = Duration.ofMinutes(10);

  /// For how many ticks the DDL may wait for row locks while it holds exclusive metadata locks.
  private static final int TICKS_OF_LOCKING = 3;

  /// The initial and maximum duration of a lock attempt, during which new transactions are blocked.
  private static final Duration TRY_MIN = Duration.ofSeconds(1);

  private static final Duration TRY_MAX = Duration.ofSeconds(16);

  /// The pause between lock attempts, as a multiple of the attempt's duration.
  private static final int REST = 4;

  private final Storage storage;
  private final long id = Randomness.identity();
  private final CatalogLeases own;
  private final PhysicalClock clock;
  private final BooleanSupplier locking;
  private final CountDownLatch over = new CountDownLatch(1);
  private final Set<Integer> closed = new HashSet<>();
  private final TableUses shown;
  private boolean kept;
  private long notAfter;
  private boolean unsettled;

  // This field and the next two are guarded by this. `fence` is the stored expiry; 0 if no fence is
  // stored.
  private final List<Gates> gates = new ArrayList<>();
  private final List<Gates> shares = new ArrayList<>();
  private long fence;

  /// @param locking whether the DDL's transaction may be waiting for a lock, or is overdue
  ///   (docs/internals/two-phase-commit.md#contention); called by any thread
  SchemaChange(Storage storage, CatalogLeases own, PhysicalClock clock, BooleanSupplier locking) {
    this.storage = storage;
    this.shown = storage.tableUses();
    this.own = own;
    this.clock = clock;
    this.locking = locking;
  }

  /// Raises the fence, and returns when no catalog lease is valid. Call {@link #close} after the
  /// commit.
  ///
  /// @param age the age of the DDL's transaction; a long transaction takes long to commit
  void keepLeasesAway(Duration age) {
    long ticks =
        HlcTimestamp.packMillis(FENCE_MILLIS + Math.min(2 * age.toMillis(), COMMIT_MAX.toMillis()));
    long raised = raise(ticks);
    if (!kept) {
      kept = true;
      Thread.ofVirtual().name("halcyon-sql-schema-change").start(this::keep);
    }
    own.surrender();
    long pause = 1;
    long at = withoutLeases();
    // If the wait uses up most of the fence, raise it again. The next poll sees any lease acquired
    // after the old fence expired.
    while (at == 0 || raised - at < ticks / 2) {
      if (at == 0) {
        try (WaitTimer timer = storage.waitTimer()) {
          timer.waiting();
          Patience.pause(Duration.ofMillis(pause));
        }
        pause = Math.min(2 * pause, PAUSE_MILLIS_MAX);
      } else {
        raised = raise(ticks);
      }
      at = withoutLeases();
    }
    // Later renewals do not extend this bound, because nothing checks whether a lease was acquired
    // just before one.
    notAfter = raised;
  }

  /// Returns whether exclusive locks were acquired or given up on. A table's lock also covers its
  /// writers' lock.
  boolean hasClosed(Collection<Integer> wanted) {
    return wanted.stream().allMatch(this::hasClosed);
  }

  private boolean hasClosed(int gate) {
    return closed.contains(gate) || closed.contains(Gates.table(gate));
  }

  /// Locks tables exclusively until {@link #close}, waiting until no other transaction uses them.
  /// While it waits for a long transaction, it backs off and lets the others run most of the time.
  ///
  /// DDL that may hold a lock which those transactions need would wait forever. It therefore tries
  /// once and then proceeds without the locks; one side will get a serialization failure.
  ///
  /// @param tables the tables' locks, or only their {@linkplain Gates#ofWriters writers' locks}
  /// @param impatient whether to try only once in any case, as when the transaction may have locked
  ///   rows
  /// @param meanwhile runs before each attempt
  void closeGates(
      Collection<Integer> tables, boolean impatient, Patience patience, Runnable meanwhile) {
    if (hasClosed(tables)) {
      return;
    }
    if (Lists.any(tables, gate -> !hasClosed(gate) && hasClosed(Gates.ofWriters(List.of(gate))))) {
      // The DDL's own shared lock on the table would block it.
      releaseShares();
    }
    boolean once = impatient || !closed.isEmpty();
    List<Integer> open = tables.stream().filter(gate -> !hasClosed(gate)).toList();
    shown.note(open, TableUses.Kind.AWAITS_CHANGE, open);
    Runnable requirePatience = patience.begin();
    try (WaitTimer timer = storage.waitTimer()) {
      Runnable waiting =
          () -> {
            timer.waiting();
            requirePatience.run();
          };
      closeInTurns(open, once, waiting, meanwhile);
      closed.addAll(open);
      shown.note(this, TableUses.Kind.CHANGES, closed);
    } finally {
      shown.forget(open);
    }
  }

  private void closeInTurns(
      List<Integer> open, boolean once, Runnable waiting, Runnable meanwhile) {
    Duration span = TRY_MIN;
    while (true) {
      keepLeasesAway(Duration.ZERO);
      meanwhile.run();
      if (tryToClose(open, within(span, waiting)) || once) {
        return;
      }
      lower();
      rest(open, within(span.multipliedBy(REST), waiting));
      span = span.compareTo(TRY_MAX) < 0 ? span.multipliedBy(2) : span;
    }
  }

  private BooleanSupplier within(Duration span, Runnable waiting) {
    long since = clock.monotonicNanos();
    return () -> {
      waiting.run();
      return clock.monotonicNanos() - since < span.toNanos();
    };
  }

  private boolean tryToClose(List<Integer> tables, BooleanSupplier goOn) {
    Gates taken = new Gates(storage, LockStrength.UPDATE);
    // DDL that blocks only writers shares the table's lock like a reader, so that it still excludes
    // other DDL.
    Gates shared = new Gates(storage, LockStrength.SHARE);
    boolean all = false;
    try {
      all =
          shared.take(Gates.tables(Lists.filter(tables, Gates::isOfWriters)), goOn)
              && taken.take(tables, goOn);
      return all;
    } finally {
      if (all) {
        synchronized (this) {
          gates.add(taken);
          shares.add(shared);
        }
      } else {
        taken.close();
        shared.close();
      }
    }
  }

  /// Returns when each lock has been seen free, or `goOn` returns false.
  private void rest(List<Integer> tables, BooleanSupplier goOn) {
    List<Integer> busy = tables;
    while (!busy.isEmpty() && goOn.getAsBoolean()) {
      Patience.pause(Duration.ofMillis(PAUSE_MILLIS_MAX));
      try (Gates look = new Gates(storage, LockStrength.UPDATE)) {
        busy = look.takeFree(busy);
      }
    }
  }

  /// Commits the DDL before its fence expires, and returns the timestamp. After an ambiguous commit
  /// the fence is left to expire, because a lease acquired in the meantime would miss the DDL.
  ///
  /// @param bound a further upper bound for the commit timestamp
  long commit(StorageTransaction change, long bound) {
    try {
      return change.commit(Math.min(notAfter, bound));
    } catch (HalcyonException e) {
      unsettled = e.failure() instanceof Failure.Ambiguous;
      throw e;
    }
  }

  private synchronized long raise(long ticks) {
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
  private void keep() {
    int locked = 0;
    try {
      // Bounded, in case a session leaks its transaction.
      long ticks = KEPT.dividedBy(TICK);
      for (int tick = 1;
          tick < ticks && !over.await(TICK.toMillis(), TimeUnit.MILLISECONDS);
          tick++) {
        locked = locking.getAsBoolean() ? locked + 1 : 0;
        if (locked >= TICKS_OF_LOCKING) {
          openGates();
        }
        if (tick % TICKS_OF_RENEWAL == 0) {
          renew();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void renew() {
    try {
      if (fence != 0) {
        var _ = raise(HlcTimestamp.packMillis(FENCE_MILLIS));
      }
    } catch (HalcyonException e) {
      // More attempts follow before the fence expires.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("a fence was not renewed");
    }
  }

  private synchronized void releaseShares() {
    shares.forEach(Gates::close);
    shares.clear();
  }

  private synchronized void openGates() {
    releaseShares();
    gates.forEach(Gates::close);
    gates.clear();
    shown.forget(this);
  }

  /// Returns the timestamp of a snapshot in which no lease is valid; 0 if one still is.
  private long withoutLeases() {
    return storage.look(transaction -> {
      var _ = CatalogStore.version(transaction);
      boolean held =
          LeaseStore.leases(transaction).stream()
              .anyMatch(lease -> lease.until() >= transaction.readTimestamp());
      return held ? 0 : transaction.readTimestamp();
    });
  }

  /// Releases the metadata locks and removes the fence.
  @Override
  public void close() {
    over.countDown();
    openGates();
    if (!unsettled) {
      lower();
    }
  }

  private synchronized void lower() {
    if (fence == 0) {
      return;
    }
    fence = 0;
    try {
      storage.change(transaction -> LeaseStore.removeFence(transaction, id));
    } catch (HalcyonException e) {
      // The fence will expire.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("a fence was left behind");
    }
  }
}
