package io.halcyon.sql.engine.catalog;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.DatabaseClasses;
import io.halcyon.sql.engine.lock.SharedMetadataLocks;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/// A guarantee that the databases of one class see no change of a catalog version up to a
/// timestamp. Their transactions that read and commit at or below that timestamp need not read the
/// version. For the objects in other databases, the version may be arbitrarily old.
///
/// Thread-safe and free of monitors, because every statement uses it. {@link CatalogLeases} orders
/// the calls of `extend`, `close` and `revoke`. Users register before they check a flag, and the
/// owner sets the flag before it looks for users, so at least one side sees the other.
public final class CatalogLease {
  private final int databaseClass;
  private final LayoutCache layouts;
  private final long since;
  private final Set<SharedMetadataLocks> userLocks = ConcurrentHashMap.newKeySet();
  private final AtomicInteger users = new AtomicInteger();
  private final AtomicInteger commits = new AtomicInteger();
  private volatile Term term;
  private volatile boolean closed;
  private volatile boolean revoked;
  private volatile long returnedAt;

  /// One renewal, which the leases of all classes share.
  ///
  /// @param newest the catalog at `readAt`
  /// @param expiry the last timestamp that the lease covers
  /// @param takenNanos the local time just before the lease was requested
  /// @param lengthNanos the local time from then until the expiry
  record Term(LayoutCache newest, long readAt, long expiry, long takenNanos, long lengthNanos) {}

  CatalogLease(int databaseClass, Term term) {
    this.databaseClass = databaseClass;
    this.layouts = term.newest();
    this.since = term.readAt();
    this.term = term;
  }

  public LayoutCache layouts() {
    return layouts;
  }

  public long version() {
    return layouts.snapshot().version();
  }

  int databaseClass() {
    return databaseClass;
  }

  /// Returns the catalog of the last renewal. It differs from {@link #layouts} only in other
  /// classes.
  public LayoutCache newest() {
    return term.newest();
  }

  /// Returns whether another catalog differs from the leased one only in other classes.
  public boolean agreesWith(CatalogSnapshot other) {
    return other.version() == version()
        || !DatabaseClasses.changedBetween(newest().snapshot(), other).contains(databaseClass);
  }

  /// Returns the earliest timestamp at which the version is known to be current.
  public long since() {
    return since;
  }

  Term term() {
    return term;
  }

  /// Returns the last timestamp at which the version is current. Call it after a read or after
  /// {@link #beginCommit}, because the value drops when the lease is revoked.
  public long until() {
    return revoked ? term.readAt() : term.expiry();
  }

  void extend(Term later) {
    term = later;
  }

  /// Registers a user; returns false if the lease is closed.
  boolean enter() {
    return countUnless(users, () -> closed);
  }

  /// Keeps the stored lease in place until {@link #endCommit}. Returns false, without effect, if
  /// the lease is revoked.
  public boolean beginCommit() {
    return countUnless(commits, () -> revoked);
  }

  private static boolean countUnless(AtomicInteger count, BooleanSupplier refused) {
    count.incrementAndGet();
    if (refused.getAsBoolean()) {
      count.decrementAndGet();
      return false;
    }
    return true;
  }

  public void endCommit() {
    commits.decrementAndGet();
  }

  boolean hasCommitInFlight() {
    return commits.get() > 0;
  }

  /// Registers a user's metadata locks, to be acquired if the lease ends before the user leaves.
  public void registerLocks(SharedMetadataLocks sharedLocks) {
    userLocks.add(sharedLocks);
  }

  List<SharedMetadataLocks> userLocks() {
    return List.copyOf(userLocks);
  }

  public void leave(SharedMetadataLocks sharedLocks) {
    userLocks.remove(sharedLocks);
    users.decrementAndGet();
  }

  /// Admits no more users.
  void close() {
    closed = true;
  }

  boolean closed() {
    return closed;
  }

  /// Makes the users of a closed lease treat it as expired.
  void revoke() {
    revoked = true;
  }

  /// Records a timestamp that was read after the revocation.
  void onReturned(long timestamp) {
    if (timestamp <= term.expiry()) {
      returnedAt = timestamp;
    }
  }

  /// Returns whether the lease was revoked before it expired. The version was then current at every
  /// moment at which a user found the lease valid.
  public boolean wasReturnedInTime() {
    return returnedAt != 0;
  }

  /// Returns a timestamp at which the version was still current, and which is later than every
  /// moment at which a user found the lease valid; 0 unless it {@link #wasReturnedInTime}.
  public long returnedAt() {
    return returnedAt;
  }

  boolean revoked() {
    return revoked;
  }

  boolean hasUsers() {
    return users.get() > 0;
  }
}
