package io.halcyon.router.replication;

import static java.util.Objects.requireNonNull;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.store.StoredSlot;
import io.halcyon.sql.context.ReplicationSlots.Reader;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.LeaseRenewer;
import io.halcyon.sql.value.Lsn;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A slot that a session of this router holds. Its own thread renews the lease, stores the
/// confirmed position and moves the protection. Thread-safe.
final class HeldSlot {
  private static final Duration SAVE_INTERVAL = Duration.ofSeconds(1);
  private static final int RENEWALS_PER_LEASE = 5;

  /// After this time without a renewal, the client had better try another router.
  private static final Duration OUTAGE_MAX = Duration.ofMinutes(2);

  private final SlotTable table;
  private final SlotProtections protections;
  private final PhysicalClock clock;
  private final long token;
  private final LeaseRenewer renewer = new LeaseRenewer();
  private final AtomicReference<Lsn> confirmed;

  // Written under this object's lock.
  private volatile StoredSlot stored;
  private volatile long renewedNanos;

  private volatile Reader reader;
  private volatile @Nullable SqlError failure;
  private volatile boolean stopped;

  /// @param acquiredNanos a time before the transaction that acquired the slot
  HeldSlot(StoredSlot slot, long acquiredNanos, SlotTable table, SlotProtections protections) {
    StoredSlot.Holder holder = requireNonNull(slot.holder());
    this.table = table;
    this.protections = protections;
    this.clock = protections.clock();
    this.token = holder.token();
    this.reader = holder.reader();
    this.stored = slot;
    this.confirmed = new AtomicReference<>(slot.confirmed());
    this.renewedNanos = acquiredNanos;
  }

  void start() {
    renewer.start("slot-" + stored.name(), SAVE_INTERVAL, _ -> maintain());
  }

  StoredSlot slot() {
    return stored;
  }

  long token() {
    return token;
  }

  Lsn confirmed() {
    return requireNonNull(confirmed.get());
  }

  /// Raises the confirmed position, which is stored within a second.
  void confirm(Lsn position) {
    confirmed.accumulateAndGet(position, Lsn::max);
  }

  /// Sets what the replication views show.
  void report(Reader current) {
    reader = current;
  }

  void saveSoon() {
    renewer.renewSoon();
  }

  /// @throws SqlError 55000 if the slot belongs to another database
  void requireDatabase(int databaseId) {
    if (stored.databaseId() != databaseId) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "replication slot \"%s\" was not created in this database".formatted(stored.name()));
    }
  }

  /// Returns whether no other session can have acquired the slot. A lease that has ended is renewed
  /// later, unless another session has.
  boolean isLeased() {
    return clock.monotonicNanos() - renewedNanos <= table.lease().toNanos();
  }

  /// @throws SqlError if the slot is lost or taken, or the lease has not been renewed for long
  void requireHeld() {
    SqlError known = failure;
    if (known != null) {
      throw known;
    }
    if (clock.monotonicNanos() - renewedNanos > OUTAGE_MAX.toNanos()) {
      throw new SqlError(
              SqlState.CANNOT_CONNECT_NOW,
              "the lease on replication slot \"%s\" could not be renewed".formatted(stored.name()))
          .withHint("Retry, or run halcyon doctor to check the cluster.");
    }
  }

  private synchronized boolean maintain() {
    if (stopped) {
      return false;
    }
    boolean due =
        clock.monotonicNanos() - renewedNanos > table.lease().toNanos() / RENEWALS_PER_LEASE;
    boolean changed =
        !confirmed().equals(stored.confirmed())
            || !reader.equals(requireNonNull(stored.holder()).reader());
    try {
      if (due || changed) {
        save();
      }
    } catch (SqlError e) {
      failure = e;
    }
    return true;
  }

  /// Stores the position and renews the lease. Blocks.
  synchronized void save() {
    long begun = clock.monotonicNanos();
    stored = table.save(stored.with(confirmed(), stored.holder()), token, reader);
    renewedNanos = begun;
    protections.follow(stored);
  }

  /// Ends the background work, and waits for it.
  synchronized void stop() {
    stopped = true;
    renewer.close();
  }

  /// Stores the position and frees the slot. Blocks.
  synchronized void release() {
    stop();
    stored = table.save(stored.with(confirmed(), null), token, null);
    protections.follow(stored);
  }
}
