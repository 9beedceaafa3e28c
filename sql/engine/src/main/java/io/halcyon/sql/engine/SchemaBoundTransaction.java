package io.halcyon.sql.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.ReadVersions;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.StorageTransaction.LockedRows;
import io.halcyon.sql.storage.StorageTransaction.RangePart;
import io.halcyon.sql.storage.StorageTransaction.RangesRequest;
import io.halcyon.sql.storage.StorageTransaction.ScanPage;
import io.halcyon.sql.storage.StorageTransaction.ScanRequest;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A transaction that is bound to the schema of the tables that it uses, and to no other
/// (docs/adr/0016, 0048).
///
/// It knows a version of the catalog, and up to which timestamp that is the current one: by a
/// lease, or because it has read the version then. When it reads beyond, it reads the version
/// again, and loses if a table that it has used has changed. A commit beyond checks the same.
///
/// Owned by one thread at a time, except {@link #cancel}.
final class SchemaBoundTransaction extends ForwardingTransaction {
  private final int database;
  private final CatalogLeases leases;
  private final Function<StorageTransaction, LayoutCache> catalogs;
  private final Claims claims;
  private final Set<Integer> used = new HashSet<>();
  // Those of `used` that it may have written to.
  private final Set<Integer> written = new HashSet<>();
  private final ReadVersions readVersions;
  private final Scans scans = new Scans();
  private @Nullable Lease lease;
  private LayoutCache latest;

  /// Up to which `latest` is current, without a lease.
  private long readUntil;

  private final Callers callers;
  private long locks;
  private boolean hasRead;
  private boolean presumes;

  /// Whether a call is under way that may wait for the locks of others.
  private volatile boolean locking;

  /// @param database id of the one that it works in
  /// @param catalogs returns the one that a transaction sees, without validating it
  /// @param lease entered for this, of a catalog with that database; null to read the version now
  /// @throws io.halcyon.sql.error.SqlError 3D000 if there is no such database
  SchemaBoundTransaction(
      StorageTransaction inner,
      int database,
      CatalogLeases leases,
      Function<StorageTransaction, LayoutCache> catalogs,
      Claims claims,
      ReadVersions readVersions,
      @Nullable Lease lease) {
    super(inner);
    this.readVersions = readVersions;
    this.callers = new Callers(inner::swapSnapshot);
    this.database = database;
    this.leases = leases;
    this.catalogs = catalogs;
    this.claims = claims;
    this.lease = lease;
    this.latest = (lease == null ? catalogs.apply(inner) : lease.layouts()).in(database);
    this.readUntil = inner.readTimestamp();
  }

  Callers callers() {
    return callers;
  }

  @Override
  public void newSnapshot() {
    if (callers.holdSnapshot()) {
      callers.newSnapshotWithin();
    } else {
      inner.newSnapshot();
    }
  }

  /// Returns the last catalog that it knows of; the tables used so far are usable there.
  LayoutCache latest() {
    return latest;
  }

  /// Returns the table that a conflict's key belongs to, if ranges of it were read; else null.
  @Nullable TableDescriptor scanned(byte[] key) {
    return used.stream()
        .map(latest.snapshot()::table)
        .filter(table -> scans.cover(table, key))
        .findAny()
        .orElse(null);
  }

  private long until() {
    return lease == null ? readUntil : lease.until();
  }

  /// Returns whether a lease keeps changes of the schema away for a while yet.
  boolean sheltered() {
    return lease != null && leases.lasts(lease);
  }

  /// Returns whether nothing was read yet that would have shown that its lease has passed, and it
  /// is not left to the commit to show that.
  boolean unconfirmed() {
    return lease != null && inner.readTimestamp() == 0 && !presumes;
  }

  /// Reads the version at its snapshot, and needs no lease any more.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001, if a table has changed that it has used
  void catchUp() {
    LayoutCache now = catalogs.apply(inner).in(database);
    if (now.snapshot().version() != latest.snapshot().version()) {
      for (int table : used) {
        requireUsable(table, written.contains(table), latest.snapshot(), now.snapshot());
      }
    }
    latest = now;
    readUntil = inner.readTimestamp();
    if (lease != null) {
      claims.lockFree();
      leave();
    }
  }

  /// A table is read or written as a catalog has it.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001, if it has changed since
  void use(int table, boolean writes, CatalogSnapshot seen) {
    if (!(writes ? written : used).contains(table) && isShared(seen, table)) {
      requireUsable(table, writes, seen, latest.snapshot());
      used.add(table);
      if (writes) {
        written.add(table);
      }
    }
  }

  /// Returns whether a table is one that others know of, too.
  static boolean isShared(CatalogSnapshot committed, int table) {
    return committed.find(table) instanceof TableDescriptor known && !known.temporary();
  }

  /// Returns whether a table may still be used as an earlier catalog has it.
  boolean isUsable(int table, boolean writes, CatalogSnapshot before, CatalogSnapshot now) {
    return writes ? before.sameTable(table, now) : readVersions.stillReadable(table, before, now);
  }

  private void requireUsable(
      int table, boolean writes, CatalogSnapshot before, CatalogSnapshot now) {
    if (!isUsable(table, writes, before, now)) {
      throw SchemaConflicts.changedMeanwhile(before.table(table));
    }
  }

  /// Returns whether others may be waiting for it.
  boolean hasLocked() {
    return locks > 0;
  }

  /// Returns how often it has asked for locks.
  long locks() {
    return locks;
  }

  /// Nothing depends any more on the tables used so far.
  void forgetTables() {
    used.clear();
    written.clear();
  }

  /// Keeps changes of the schema of tables away until it ends; waits for those under way.
  ///
  /// @return whether it has locked anything, so that a change may have come just before
  boolean claim(Collection<Integer> tables, Patience patience) {
    if (!claims.want(tables)) {
      return false;
    }
    if (lease != null) {
      // Before the look at the clock: the lease may be running out just now.
      lease.shelter(claims);
      if (sheltered()) {
        return false;
      }
    }
    Runnable waiting = patience.begin();
    claims.lock(() -> {
      waiting.run();
      // Waiting is not being idle.
      inner.newSnapshot();
    });
    return true;
  }

  void giveUpClaims() {
    claims.close();
  }

  /// Returns whether it may be waiting for a lock of another transaction. Any thread.
  boolean locking() {
    return locking;
  }

  private void leave() {
    Lease held = lease;
    lease = null;
    if (held != null) {
      held.leave(claims);
    }
  }

  /// What was read belongs to the catalog only if that is known to be current then.
  private <R> R promised(R read) {
    keepPromise();
    return read;
  }

  private void keepPromise() {
    hasRead = true;
    if (inner.readTimestamp() > until()) {
      catchUp();
    }
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    return promised(inner.get(keys));
  }

  @Override
  public List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint rows) {
    return promised(inner.getEntries(keys, rows));
  }

  @Override
  public byte @Nullable [] getValidated(byte[] key) {
    byte @Nullable [] value = inner.getValidated(key);
    keepPromise();
    return value;
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    return promised(inner.peek(keys));
  }

  @Override
  public ScanPage scan(ScanRequest request) {
    scans.note(request.start());
    return promised(inner.scan(request));
  }

  @Override
  public List<RangePart> scanAll(RangesRequest request) {
    request.ranges().forEach(range -> scans.note(range.start()));
    return promised(inner.scanAll(request));
  }

  @Override
  public ShardScan scanAtShards(List<KeyRange> ranges, byte[] fragment) {
    ranges.forEach(range -> scans.note(range.start()));
    ShardScan scan = inner.scanAtShards(ranges, fragment);
    keepPromise();
    return scan;
  }

  @Override
  public LockedRows lock(
      List<byte[]> keys, LockStrength strength, LockWait policy, boolean existingOnly) {
    locks++;
    locking = true;
    try {
      return promised(inner.lock(keys, strength, policy, existingOnly));
    } finally {
      locking = false;
    }
  }

  @Override
  public void upgradeLocks(List<byte[]> keys) {
    if (!hasLocked()) {
      return;
    }
    locking = true;
    try {
      inner.upgradeLocks(keys);
    } finally {
      locking = false;
    }
  }

  /// Not keys that may follow from what was read: one that is taken after the snapshot is a
  /// conflict then, and no duplicate.
  @Override
  public boolean presumeVacant(List<byte[]> keys) {
    boolean done = !hasRead && inner.presumeVacant(keys);
    presumes |= done;
    return done;
  }

  @Override
  public boolean patch(byte[] key, byte @Nullable [] patch) {
    boolean done = inner.patch(key, patch);
    presumes |= done;
    return done;
  }

  @Override
  public long commit(long notAfter) {
    Lease held = lease != null && lease.beginCommit() ? lease : null;
    long until = until();
    boolean settled = false;
    try {
      for (int table : used) {
        byte[] key =
            written.contains(table)
                ? CatalogStore.objectKey(table)
                : readVersions.keyToValidate(table);
        inner.relyOn(new KeyRange(key, null, null), until);
      }
      if (presumes && inner.readTimestamp() == 0) {
        inner.relyOn(new KeyRange(CatalogStore.versionKey(), null, null), until);
      }
      locking = !used.isEmpty();
      long at = inner.commit(notAfter);
      settled = true;
      return at;
    } catch (HalcyonException e) {
      settled =
          e.failure() instanceof Failure.MustRestart || e.failure() instanceof Failure.Conflicted;
      throw e;
    } finally {
      if (held != null) {
        if (!settled) {
          leases.unsettled(until);
        }
        held.endCommit();
      }
      locking = false;
      leave();
      claims.close();
    }
  }

  @Override
  public void rollback() {
    inner.rollback();
    leave();
    claims.close();
  }
}
