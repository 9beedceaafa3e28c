package io.halcyon.sql.engine.transaction;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.engine.catalog.CachedRows;
import io.halcyon.sql.engine.catalog.TableCache;
import io.halcyon.sql.storage.LocalScans;
import io.halcyon.sql.storage.ReadObserver;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.storage.WritePage.Write;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Serves a transaction's reads of cached tables from the {@link TableCache}, and notices its
/// writes of them (docs/internals/cached-tables.md).
///
/// While the transaction's catalog lease is valid, no such table has changed since the lease began.
/// The cached rows are then those of every snapshot that the transaction has taken. A snapshot that
/// has served cached rows before it has a timestamp is *pending*: it gets one with its first
/// request, and those tables must be unchanged then.
///
/// Owned by one thread at a time, except {@link #cancel}.
final class CachedTableTransaction extends ForwardingTransaction {
  private static final long NEVER = -1;

  private final TableCache cache;
  private final Isolation isolation;
  private final List<Use> uses = new ArrayList<>();
  private LongSupplier leasedSince = () -> 0;
  private BiConsumer<TableDescriptor, LockWait> beforeWrite = (_, _) -> {};
  private @Nullable ReadObserver observer;
  private final boolean allowsPendingSnapshot;
  private boolean validating;
  private boolean snapshotEnded;
  private boolean pending;

  /// What `inner.readTimestamp()` returns for as long as the current snapshot has no timestamp.
  private long timestampBefore;

  /// A cached table that the transaction has used.
  private static final class Use {
    private final TableDescriptor table;
    private final List<byte[]> prefixes;
    private @Nullable CachedRows rows;
    private boolean read;
    private boolean validated;
    // Whether the transaction counts among the table's writers, as a foreign key check makes it.
    private boolean amongWriters;
    private boolean locked;
    private boolean written;

    Use(TableDescriptor table) {
      this.table = table;
      this.prefixes = TableCache.prefixes(table);
    }

    /// Compares storage ids only, so that it also notices the entries of an index added since.
    boolean owns(byte[] key) {
      int storage = ByteBuffer.wrap(key).getInt(1);
      for (byte[] prefix : prefixes) {
        if (ByteBuffer.wrap(prefix).getInt(1) == storage) {
          return true;
        }
      }
      return false;
    }

    boolean covers(byte[] key) {
      return Lists.any(
          prefixes,
          prefix -> {
            int common = Arrays.mismatch(prefix, key);
            return common < 0 || common == prefix.length;
          });
    }
  }

  CachedTableTransaction(StorageTransaction inner, TableCache cache, TransactionOptions options) {
    super(inner);
    this.cache = cache;
    this.isolation = options.mode().isolation();
    // An implicit transaction may take its fixed snapshot after its first read. The client of an
    // explicit one would notice that.
    this.allowsPendingSnapshot = options.isImplicit() || isolation == Isolation.READ_COMMITTED;
  }

  /// @param since returns the start of the transaction's catalog lease; 0 unless that is valid now
  void setLease(LongSupplier since) {
    leasedSince = since;
  }

  /// @param action runs before the first write or exclusive row lock in a cached table
  void setBeforeWrite(BiConsumer<TableDescriptor, LockWait> action) {
    beforeWrite = action;
  }

  /// Records that a cached table is about to be read or written.
  void registerUse(TableDescriptor table, boolean writes) {
    Use use =
        uses.stream()
            .filter(
                each -> each.table.id() == table.id() && each.table.version() == table.version())
            .findAny()
            .orElse(null);
    if (use == null) {
      use = new Use(table);
      uses.addFirst(use);
    }
    use.amongWriters |= writes;
  }

  /// Returns the ids of the cached tables that the transaction has written.
  List<Integer> writtenTables() {
    return uses.isEmpty()
        ? List.of()
        : uses.stream().filter(use -> use.written).map(use -> use.table.id()).distinct().toList();
  }

  /// Returns the ids of the tables that must not change before the commit, because reads that it
  /// would have validated came from the cache.
  List<Integer> validatedTables() {
    return uses.isEmpty()
        ? List.of()
        : Lists.map(Lists.filter(uses, use -> use.validated), use -> use.table.id());
  }

  boolean hasPendingSnapshot() {
    return pending;
  }

  /// Checks the cached reads so far against the catalog at the timestamp of the last read.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001
  void afterRead(CatalogSnapshot catalog) {
    if (uses.isEmpty()) {
      return;
    }
    boolean taken = pending && inner.readTimestamp() != timestampBefore;
    pending &= !taken;
    for (Use use : uses) {
      if ((use.validated || (taken && use.read))
          && !(catalog.find(use.table.id()) instanceof TableDescriptor now
              && now.version() == use.table.version())) {
        throw SchemaConflicts.cachedTableChanged(use.table);
      }
    }
  }

  private @Nullable Use useOf(byte[] key) {
    if (key.length >= StoredKey.SQL_PREFIX_BYTES) {
      for (int i = 0; i < uses.size(); i++) {
        if (uses.get(i).owns(key)) {
          return uses.get(i);
        }
      }
    }
    return null;
  }

  /// Returns the table of a key if the cache can serve the key now; otherwise null.
  private @Nullable Use servable(byte[] key) {
    return allowsPendingSnapshot || inner.readTimestamp() != 0 ? loaded(key) : null;
  }

  /// Like {@link #servable}, once the transaction has its snapshot.
  private @Nullable Use loaded(byte[] key) {
    Use use = useOf(key);
    if (use == null || use.locked || !use.covers(key)) {
      return null;
    }
    // A pending snapshot keeps the rows of the moment at which it found the lease valid.
    if (pending && use.rows != null) {
      return use;
    }
    if (leasedSince.getAsLong() == 0) {
      return null;
    }
    if (use.rows == null) {
      use.rows = cache.acquire(use.table);
    }
    return use.rows == null ? null : use;
  }

  /// Like {@link #servable}, and records the read.
  private @Nullable CachedRows serve(byte[] key, boolean validated) {
    Use use = servable(key);
    if (use == null) {
      return null;
    }
    use.read = true;
    use.validated |= validated;
    pending |= inner.readTimestamp() == timestampBefore;
    return use.rows;
  }

  private boolean validatesReads() {
    return validating || isolation == Isolation.SERIALIZABLE;
  }

  private List<byte @Nullable []> read(
      List<byte[]> keys, boolean validated, Function<List<byte[]>, List<byte @Nullable []>> store) {
    if (uses.isEmpty()) {
      return store.apply(keys);
    }
    List<@Nullable CachedRows> sources = new ArrayList<>(keys.size());
    List<byte[]> others = new ArrayList<>();
    for (byte[] key : keys) {
      sources.add(serve(key, validated));
      if (sources.getLast() == null) {
        others.add(key);
      }
    }
    if (others.size() == keys.size()) {
      return store.apply(keys);
    }
    Iterator<byte @Nullable []> stored =
        (others.isEmpty() ? new ArrayList<byte @Nullable []>() : store.apply(others)).iterator();
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      CachedRows rows = sources.get(i);
      byte[] value = rows == null ? stored.next() : rows.get(keys.get(i));
      values.add(value);
      if (rows != null && value != null) {
        report(List.of(keys.get(i)), List.of(value));
      }
    }
    return values;
  }

  private ScanPage scan(CachedRows rows, ScanRequest request) {
    ScanPage page = rows.scan(request);
    report(page.keys(), page.values());
    return page;
  }

  private void report(List<byte[]> keys, List<byte[]> values) {
    if (observer != null) {
      // No cached entry is newer than the lease.
      long version = leasedSince.getAsLong();
      List<ReadObserver.Entry> entries = new ArrayList<>(keys.size());
      for (int i = 0; i < keys.size(); i++) {
        entries.add(new ReadObserver.Entry(keys.get(i), values.get(i), version));
      }
      observer.onRead(entries);
    }
  }

  @Override
  public void observeReads(ReadObserver newObserver) {
    observer = newObserver;
    inner.observeReads(newObserver);
  }

  @Override
  public boolean validateReads(boolean always) {
    validating = always;
    return inner.validateReads(always);
  }

  @Override
  public void newSnapshot() {
    inner.newSnapshot();
    if (isolation == Isolation.READ_COMMITTED) {
      pending = false;
      timestampBefore = inner.readTimestamp();
    }
  }

  /// A pending snapshot is returned as the complement of the store's.
  @Override
  public long swapSnapshot(long to) {
    if (isolation != Isolation.READ_COMMITTED) {
      return inner.swapSnapshot(to);
    }
    long stored = to < 0 ? ~to : to;
    long left = inner.swapSnapshot(stored);
    boolean wasPending = pending;
    pending = to < 0;
    timestampBefore = stored == 0 ? inner.readTimestamp() : NEVER;
    return wasPending ? ~left : left;
  }

  @Override
  public void advance(long timestamp) {
    // The store would move a snapshot at which it has served no read.
    if (isolation != Isolation.SNAPSHOT || snapshotEnded || !Lists.any(uses, use -> use.read)) {
      inner.advance(timestamp);
    }
  }

  @Override
  public void endSnapshot() {
    snapshotEnded = true;
    inner.endSnapshot();
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    return read(keys, validatesReads(), inner::get);
  }

  @Override
  public List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint hint) {
    return read(keys, validatesReads(), others -> inner.getEntries(others, hint));
  }

  @Override
  public byte @Nullable [] getValidated(byte[] key) {
    return inner.getValidated(key);
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    return read(keys, false, inner::peek);
  }

  @Override
  public ScanPage scan(ScanRequest request) {
    CachedRows rows = uses.isEmpty() ? null : serve(request.start(), validatesReads());
    return rows == null ? inner.scan(request) : scan(rows, request);
  }

  @Override
  public List<RangePart> scanAll(RangesRequest request) {
    // The ranges of a request are in one index.
    CachedRows rows =
        uses.isEmpty() || request.ranges().isEmpty()
            ? null
            : serve(request.ranges().getFirst().start(), validatesReads());
    return rows == null
        ? inner.scanAll(request)
        : LocalScans.scanAll(request, each -> scan(rows, each));
  }

  @Override
  public boolean canScanAtShards(KeyRange range) {
    return (uses.isEmpty() || servable(range.start()) == null) && inner.canScanAtShards(range);
  }

  @Override
  public ShardScan scanAtShards(List<KeyRange> ranges, byte[] fragment, List<Write> writes) {
    return inner.scanAtShards(ranges, fragment, writes);
  }

  /// A writer of the table waits for the transactions among its writers, and their commits validate
  /// its version. That protects a referenced key as `KEY_SHARE` does.
  private boolean needsNoLock(byte[] key, LockStrength strength) {
    Use use = strength == LockStrength.KEY_SHARE ? servable(key) : null;
    return use != null && use.amongWriters;
  }

  @Override
  public LockedRows lock(
      List<byte[]> keys, LockStrength strength, LockWait policy, boolean existingOnly) {
    if (!uses.isEmpty() && keys.stream().allMatch(key -> needsNoLock(key, strength))) {
      List<byte @Nullable []> values =
          read(keys, false, others -> inner.lock(others, strength, policy, existingOnly).values());
      LockedRows found = LockedRows.uncontended(values);
      for (int i = 0; i < values.size(); i++) {
        found.changed()[i] = values.get(i) == null;
      }
      return found;
    }
    beforeLock(keys, strength, policy);
    return inner.lock(keys, strength, policy, existingOnly);
  }

  @Override
  public LockedRows lockRows(List<byte[]> keys, RowLock lock) {
    beforeLock(keys, lock.strength(), lock.policy());
    return inner.lockRows(keys, lock);
  }

  /// A row of a cached table is locked only after the table.
  @Override
  public void lockFirst(byte[] key, RowLock lock) {
    if (useOf(key) == null) {
      inner.lockFirst(key, lock);
    }
  }

  @Override
  public LockedRows lockForInsert(List<byte[]> keys, InsertLock kind) {
    beforeLock(keys, LockStrength.NO_KEY_UPDATE, LockWait.WAIT);
    return inner.lockForInsert(keys, kind);
  }

  @Override
  public void prefetch(List<byte[]> reads, List<KeyLock> locks) {
    if (uses.isEmpty()) {
      inner.prefetch(reads, locks);
      return;
    }
    List<KeyLock> needed =
        Lists.filter(locks, each -> !isOfParent(each) || loaded(each.key()) == null);
    // An insert prefetches its own keys only to share the round trip with its parents.
    if (needed.size() == locks.size() || Lists.any(needed, CachedTableTransaction::isOfParent)) {
      inner.prefetch(Lists.filter(reads, key -> loaded(key) == null), needed);
    }
  }

  private static boolean isOfParent(KeyLock lock) {
    return lock.strength() == LockStrength.KEY_SHARE;
  }

  private void beforeLock(List<byte[]> keys, LockStrength strength, LockWait policy) {
    if (!uses.isEmpty()
        && (strength == LockStrength.UPDATE || strength == LockStrength.NO_KEY_UPDATE)) {
      for (byte[] key : keys) {
        lockTable(useOf(key), policy);
      }
    }
  }

  private void lockTable(@Nullable Use use, LockWait policy) {
    if (use != null && !use.locked) {
      beforeWrite.accept(use.table, policy);
      use.locked = true;
    }
  }

  private void onWrite(byte[] key) {
    Use use = useOf(key);
    if (use != null) {
      lockTable(use, LockWait.WAIT);
      use.written = true;
    }
  }

  @Override
  public boolean assumeAbsent(List<byte[]> keys) {
    return !Lists.any(keys, key -> useOf(key) != null) && inner.assumeAbsent(keys);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    onWrite(key);
    inner.put(key, value);
  }

  @Override
  public void putKeepingKeys(byte[] key, byte[] value) {
    onWrite(key);
    inner.putKeepingKeys(key, value);
  }

  @Override
  public void putDerived(byte[] key, byte @Nullable [] value) {
    onWrite(key);
    inner.putDerived(key, value);
  }

  @Override
  public void delete(byte[] key) {
    onWrite(key);
    inner.delete(key);
  }

  @Override
  public long commit(long notAfter) {
    releaseRows();
    return inner.commit(notAfter);
  }

  @Override
  public void rollback() {
    releaseRows();
    inner.rollback();
  }

  private void releaseRows() {
    for (Use use : uses) {
      if (use.rows != null) {
        use.rows.release();
      }
    }
    uses.clear();
  }
}
