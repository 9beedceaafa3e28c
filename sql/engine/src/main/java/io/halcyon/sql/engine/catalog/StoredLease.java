package io.halcyon.sql.engine.catalog;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.store.DatabaseClasses;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;

/// The one row that stands for all catalog leases of a process: their classes and their latest
/// expiry. Guarded by the mutex of {@link CatalogLeases}, except for {@link #keepUntil}.
final class StoredLease {
  /// A write does not validate its read of the fences, or DDL in any database could fail every
  /// renewal. It does conflict with a later write of the row, which it must not replace if its own
  /// outcome was unknown.
  private static final TransactionMode WRITE =
      new TransactionMode(TransactionMode.Isolation.SNAPSHOT, false, false, null);

  private static final Duration STRETCHED_MAX = Duration.ofMinutes(1);

  private final Storage storage;
  private final Duration duration;
  private final PhysicalClock clock;
  private final long holder;
  // By class, up to when an ambiguous commit may rely on the lease.
  private final AtomicLongArray unsettledUntil = new AtomicLongArray(DatabaseClasses.COUNT);
  // The classes that the row may have, unless it is only left to expire.
  private DatabaseClasses classes = DatabaseClasses.NONE;
  private long expiry;
  // The longest term since no class was in use. An earlier term stays in use if the outcome of its
  // renewal is unknown.
  private long longestMillis;

  StoredLease(Storage storage, Duration duration, PhysicalClock clock, long holder) {
    this.storage = storage;
    this.duration = duration;
    this.clock = clock;
    this.holder = holder;
  }

  /// Begins the transaction for one {@link #extend} or {@link #shrink}, which must first read.
  StorageTransaction begin() {
    return storage.begin(WRITE);
  }

  /// Keeps a class in the row up to a timestamp. Thread-safe, and never blocks.
  void keepUntil(int databaseClass, long until) {
    unsettledUntil.accumulateAndGet(databaseClass, until, Math::max);
  }

  /// Returns whether DDL on other classes than these may be waiting for the row.
  boolean exceeds(DatabaseClasses used) {
    return !used.containsAll(classes);
  }

  /// Commits the row with a later expiry, and returns that. A process that lacks CPU takes a longer
  /// lease, because it would otherwise do little but renew. The expiry never goes back, since
  /// transactions may rely on an earlier term.
  ///
  /// @param timed whether cached tables may be read under it
  long extend(StorageTransaction transaction, DatabaseClasses used, boolean timed) {
    long readAt = transaction.readTimestamp();
    long millis = duration.toMillis();
    if (clock.lacksCpu()) {
      millis = Math.max(millis, Math.min(millis * clock.slowdown(), STRETCHED_MAX.toMillis()));
    }
    expiry = Math.max(expiry, readAt + HlcTimestamp.packMillis(millis));
    longestMillis = Math.max(longestMillis, HlcTimestamp.millisOf(expiry - readAt));
    write(transaction, used, timed);
    return expiry;
  }

  /// Commits the row without the classes that are no longer used, or its removal.
  ///
  /// @param transaction has read after the last use of those classes, and so commits above it
  void shrink(StorageTransaction transaction, DatabaseClasses used, boolean timed) {
    if (!used.isEmpty()) {
      write(transaction, used, timed);
      return;
    }
    // If the commit fails, the row will expire.
    classes = DatabaseClasses.NONE;
    longestMillis = 0;
    DatabaseClasses unsettled = unsettledAt(transaction.readTimestamp());
    if (unsettled.isEmpty()) {
      LeaseStore.removeLease(transaction, holder);
    } else {
      long until = unsettled.numbers().mapToLong(unsettledUntil::get).max().orElseThrow();
      LeaseStore.putLease(transaction, holder, until, 0, unsettled);
    }
    transaction.commit();
  }

  private void write(StorageTransaction transaction, DatabaseClasses used, boolean timed) {
    DatabaseClasses written = used.union(unsettledAt(transaction.readTimestamp()));
    LeaseStore.putLease(transaction, holder, expiry, timed ? longestMillis : 0, written);
    classes = classes.union(written);
    transaction.commit();
    classes = written;
  }

  private DatabaseClasses unsettledAt(long timestamp) {
    return DatabaseClasses.matching(number -> unsettledUntil.get(number) >= timestamp);
  }
}
