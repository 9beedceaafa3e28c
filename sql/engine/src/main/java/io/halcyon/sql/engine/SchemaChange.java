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

/// Keeps others out of the way of a change of the schema (docs/adr/0016, 0048).
///
/// First a fence is stored, so that nobody takes a lease of the catalog; then this process gives
/// its own back, and waits until the others have done the same or theirs have passed. What reads
/// that is a snapshot `s`, which reads the version too: so the change, which writes the version,
/// comes above `s` (T1), and above all that was done under any lease. It must commit before the
/// fence has passed.
///
/// From then on transactions hold the gates of the tables that they use, shared. The change closes
/// those of the tables that it concerns: it waits for who has them, and newcomers wait for it,
/// instead of one making the other lose.
///
/// Owned by the session's thread. A thread of its own keeps the fence up.
final class SchemaChange implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SchemaChange.class);
  private static final long FENCE_MILLIS = 10_000;
  private static final long PAUSE_MILLIS_MAX = 50;
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final int TICKS_OF_RENEWAL = 3;

  /// For so long a fence is renewed, at most.
  private static final Duration KEPT = Duration.ofHours(1);

  /// So far a fence reaches beyond the usual for a slow commit, at most.
  private static final Duration COMMIT_MAX = Duration.ofMinutes(10);

  /// For so many ticks the change may wait for locks of rows while its gates are closed.
  private static final int TICKS_OF_LOCKING = 3;

  /// How long newcomers are held up by a change that waits for others: at first, and at most.
  private static final Duration TRY_MIN = Duration.ofSeconds(1);

  private static final Duration TRY_MAX = Duration.ofSeconds(16);

  /// So many times as long they are left alone before the next try.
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

  // Guarded by this. The fence is as it is stored; 0 if it is not.
  private final List<Gates> gates = new ArrayList<>();
  private final List<Gates> shares = new ArrayList<>();
  private long fence;

  /// @param locking whether the change's transaction may be waiting for a lock, or is overdue
  ///   (docs/internals/two-phase-commit.md#contention); asked by any thread
  SchemaChange(Storage storage, CatalogLeases own, PhysicalClock clock, BooleanSupplier locking) {
    this.storage = storage;
    this.shown = storage.tableUses();
    this.own = own;
    this.clock = clock;
    this.locking = locking;
  }

  /// Returns when no lease holds any more; call {@link #close} after the commit.
  ///
  /// @param age of the transaction that makes the change: one that took long to make takes long to
  ///   commit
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
    // If waiting takes most of it, it is raised again; who has passed the old one is seen by the
    // next look.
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
    // Not what it is renewed to later: nobody looks whether a lease has slipped in before that.
    notAfter = raised;
  }

  /// Returns whether gates have been closed, or given up on. A table's gate stops its writers too.
  boolean hasClosed(Collection<Integer> wanted) {
    return wanted.stream().allMatch(this::hasClosed);
  }

  private boolean hasClosed(int gate) {
    return closed.contains(gate) || closed.contains(Gates.table(gate));
  }

  /// Returns when no other transaction uses tables any more, and keeps it so until {@link #close}.
  /// While it waits for a long one, it lets the others pass most of the time.
  ///
  /// A change that may have something which those wait for would wait for ever: it tries once, and
  /// then goes on. One of them will lose.
  ///
  /// @param tables their gates, or only their {@linkplain Gates#ofWriters write gates}
  /// @param impatient whether to try once in any case, as when its transaction may have locked rows
  /// @param meanwhile is run before each try
  void closeGates(
      Collection<Integer> tables, boolean impatient, Patience patience, Runnable meanwhile) {
    if (hasClosed(tables)) {
      return;
    }
    if (Lists.any(tables, gate -> !hasClosed(gate) && hasClosed(Gates.ofWriters(List.of(gate))))) {
      // Its own share of the table's gate would be in its way.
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
    // DDL that lets readers pass is one of them, so that it still takes turns with other DDL.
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

  /// Returns when each of the gates has been seen free, or `goOn` says no.
  private void rest(List<Integer> tables, BooleanSupplier goOn) {
    List<Integer> busy = tables;
    while (!busy.isEmpty() && goOn.getAsBoolean()) {
      Patience.pause(Duration.ofMillis(PAUSE_MILLIS_MAX));
      try (Gates look = new Gates(storage, LockStrength.UPDATE)) {
        busy = look.takeFree(busy);
      }
    }
  }

  /// Commits the change, before its fence has passed, and returns the timestamp. If it may still
  /// commit after this has thrown, the fence is left to pass by itself: a lease that was taken
  /// meanwhile would not know of it.
  ///
  /// @param bound the greatest timestamp at which it may, for other reasons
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

  /// Renews the fence, without which writers would take leases and pass by the gates. Opens these
  /// if the change waits for a row: who has that may be waiting at them, and nobody would notice.
  private void keep() {
    int locked = 0;
    try {
      // A session may forget its transaction.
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
      // There are more tries before it passes.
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

  /// Returns a snapshot in which no lease holds; 0 if one does.
  private long withoutLeases() {
    return storage.look(transaction -> {
      var _ = CatalogStore.version(transaction);
      boolean held =
          LeaseStore.leases(transaction).stream()
              .anyMatch(lease -> lease.until() >= transaction.readTimestamp());
      return held ? 0 : transaction.readTimestamp();
    });
  }

  /// Opens the gates and takes the fence away.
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
      // It passes by itself.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("a fence was left behind");
    }
  }
}
