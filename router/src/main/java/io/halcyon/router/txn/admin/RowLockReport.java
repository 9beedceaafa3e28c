package io.halcyon.router.txn.admin;

import com.google.protobuf.ByteString;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.TxnLocks;
import io.halcyon.router.txn.LockWaitTracker;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.TransactionNames;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.encoding.DecodedKey;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.record.Key;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// One report of this router's row locks, of bounded size. Each transaction is read on its strand.
final class RowLockReport {
  private static final int HELD_PER_TRANSACTION_MAX = 100;
  private static final int HOLDERS_MAX = 32;
  private static final int BYTES_MAX = 512 << 10;
  private static final int ENTRY_BYTES = 32;

  private final PhysicalClock clock;

  // Separate, so that held locks cannot crowd out the waits.
  private final AtomicLong heldBytes = new AtomicLong();
  private final AtomicLong awaitedBytes = new AtomicLong();

  private RowLockReport(PhysicalClock clock) {
    this.clock = clock;
  }

  static CompletableFuture<List<TxnLocks>> of(
      Collection<TransactionDriver> drivers, PhysicalClock clock) {
    return TransactionViews.each(drivers, new RowLockReport(clock)::locks);
  }

  private TxnLocks locks(TransactionDriver driver) {
    Coordinator coordinator = driver.coordinator();
    TxnLocks.Builder locks =
        TxnLocks.newBuilder()
            .setTransaction(TransactionNames.brief(coordinator.id()))
            .setSession(driver.metadata().session());
    if (coordinator.hasEnded()) {
      return locks.build();
    }
    List<Key> first = coordinator.lockedKeys(HELD_PER_TRANSACTION_MAX);
    List<Key> rows =
        Lists.filter(
            first, key -> DecodedKey.storageOf(key.bytes()) >= CatalogSnapshot.FIRST_USER_ID);
    for (Key key : rows) {
      if (fits(heldBytes, key, 1)) {
        locks.addHeld(lock(key, Objects.requireNonNull(coordinator.lockMode(key))));
      }
    }
    boolean more = !rows.isEmpty() && first.size() == HELD_PER_TRANSACTION_MAX;
    locks.setOmitted(
        rows.size() - locks.getHeldCount() + (more ? coordinator.locks() - first.size() : 0));
    LockWaitTracker.Wait wait = driver.lockWaits().current();
    // Sessions report their table locks themselves.
    if (wait != null
        && DecodedKey.storageOf(wait.key().bytes()) != 0
        && !LeaseStore.isLockKey(wait.key().bytes())) {
      add(wait, locks);
    }
    return locks.build();
  }

  private void add(LockWaitTracker.Wait wait, TxnLocks.Builder locks) {
    List<Blocker> holders =
        wait.blockers().stream().filter(each -> !each.queued()).limit(HOLDERS_MAX).toList();
    if (!fits(awaitedBytes, wait.key(), 1 + holders.size())) {
      locks.setOmitted(locks.getOmitted() + 1);
      return;
    }
    long waited = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - wait.sinceNanos());
    locks.setAwaited(lock(wait.key(), wait.mode())).setWaitMillis(clock.millis() - waited);
    for (Blocker holder : holders) {
      locks.addHolders(
          TxnLocks.Holder.newBuilder()
              .setTransaction(TransactionNames.brief(holder.txn().id()))
              .setMode(mode(holder.mode())));
    }
  }

  private static boolean fits(AtomicLong used, Key key, long entries) {
    return used.addAndGet(key.bytes().length + entries * ENTRY_BYTES) <= BYTES_MAX;
  }

  private static TxnLocks.Lock lock(Key key, LockMode mode) {
    return TxnLocks.Lock.newBuilder()
        .setKey(ByteString.copyFrom(key.bytes()))
        .setMode(mode(mode))
        .build();
  }

  private static TxnLocks.Mode mode(LockMode mode) {
    return switch (mode) {
      case KEY_SHARED -> TxnLocks.Mode.KEY_SHARED;
      case SHARED -> TxnLocks.Mode.SHARED;
      case NO_KEY_EXCLUSIVE -> TxnLocks.Mode.NO_KEY_EXCLUSIVE;
      case EXCLUSIVE -> TxnLocks.Mode.EXCLUSIVE;
    };
  }
}
