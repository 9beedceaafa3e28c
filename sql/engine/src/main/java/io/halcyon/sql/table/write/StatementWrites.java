package io.halcyon.sql.table.write;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryWrites;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.LockHints.KeyLock;
import io.halcyon.sql.storage.RowLocks.InsertLock;
import io.halcyon.sql.storage.RowLocks.LockedRows;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TableStorage;
import io.halcyon.sql.table.scan.DmlLockPolicy;
import io.halcyon.sql.table.scan.EntrySource;
import io.halcyon.sql.table.scan.TableReader;
import io.halcyon.sql.table.scan.TransactionTables;
import java.util.List;
import java.util.Objects;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The keys of tables as DML writes and checks them. It sees all of the transaction's writes, those
/// of the running statement included. Owned by the session's thread.
public final class StatementWrites {
  /// The limit of a transaction's keys in {@link io.halcyon.sql.storage.HeldLocks#lockRemoved},
  /// whose locks count towards no other limit.
  private static final int REMOVAL_LOCKS_MAX = 10_000;

  private final TransactionTables storage;
  private final StorageTransaction transaction;
  private final TableReader tables;
  private final BlindWrites blindWrites;
  private final Prefetches prefetches;
  private final IntSupplier rowVersion;
  private int removalLocks;
  private PendingInserts.@Nullable Checks lateChecks;

  public StatementWrites(
      TransactionTables storage,
      TableReader tables,
      Prefetches prefetches,
      IntSupplier rowVersion) {
    this.rowVersion = rowVersion;
    this.prefetches = prefetches;
    this.storage = storage;
    this.transaction = storage.storage();
    this.tables = tables;
    this.blindWrites = new BlindWrites(transaction);
  }

  public BlindWrites blindWrites() {
    return blindWrites;
  }

  /// Lets the current statement add its checks to the pending inserts, until it calls a function
  /// that writes.
  public void checkLater(PendingInserts.@Nullable Checks checks) {
    lateChecks = checks;
  }

  /// Returns null if the current statement must run its checks itself.
  public PendingInserts.@Nullable Checks lateChecks() {
    return lateChecks;
  }

  /// Begins a statement, or makes the rest of one check its keys at once.
  public void beginStatement(UniqueCheck check) {
    blindWrites.beginStatement(check);
    lateChecks = null;
  }

  /// Waits for the transactions that are removing entries which this one has found, and returns
  /// whether one of those is gone. It locks none that stays.
  public boolean awaitRemovals(TableDescriptor table, List<byte[]> keys) {
    TableStorage stored = storage.storageOf(table);
    List<byte[]> shared = Lists.filter(keys, key -> !stored.hasWritten(key));
    return !shared.isEmpty()
        && stored.lockForInsert(shared, InsertLock.ABSENT).values().stream()
            .anyMatch(value -> value == null);
  }

  /// Returns the version that the transaction writes into rows.
  public int rowVersion() {
    return rowVersion.getAsInt();
  }

  /// Returns a claim that retains nothing of its statement, whose settings and memory end with it.
  private static EntryWrites.KeyClaim detached(EntryWrites.KeyClaim claim) {
    SqlError error = Objects.requireNonNull(claim.duplicate()).get();
    return new EntryWrites.KeyClaim(claim.key(), _ -> error, null);
  }

  /// Returns the writes of one table.
  public TableWrites to(TableDescriptor table) {
    return new TableWrites(table);
  }

  /// Writes and reads the keys of one table.
  public final class TableWrites implements EntryWrites {
    private final TableDescriptor table;
    private final TableStorage stored;
    private final boolean metered;

    private TableWrites(TableDescriptor table) {
      this.table = table;
      this.stored = storage.storageOf(table);
      this.metered = storage.isMetered(table);
    }

    @Override
    public boolean isMetered() {
      return metered;
    }

    @Override
    public void onFreed(long bytes) {
      if (metered) {
        storage.onGrowth(table, -bytes);
      }
    }

    private TableStorage charged(byte[] key, byte @Nullable [] value) {
      if (metered) {
        storage.onGrowth(table, value == null ? -key.length : key.length + value.length);
      }
      return stored;
    }

    @Override
    public void put(byte[] key, byte[] value) {
      charged(key, value).put(key, value);
    }

    @Override
    public void putKeepingKeys(byte[] key, byte[] value) {
      charged(key, value).putKeepingKeys(key, value);
    }

    @Override
    public void delete(byte[] key) {
      charged(key, null).delete(key);
    }

    @Override
    public void writeDerived(byte[] key, byte @Nullable [] value) {
      charged(key, value).putDerived(key, value);
    }

    @Override
    public List<byte @Nullable []> get(List<byte[]> keys) {
      RowLock lock = tables.locks().lockForUniqueKeys(keys.size());
      prefetches.beforeRead(stored, keys, lock);
      return EntrySource.read(stored, keys, lock);
    }

    @Override
    public List<byte @Nullable []> claim(List<byte[]> keys) {
      if (!mayLockEntryBeforeRow(keys)) {
        return claim(keys, InsertLock.ALL).values();
      }
      // The holder of a row may need its entries, so existing keys are waited for one at a time.
      // Each round leaves one more key locked and absent.
      while (true) {
        List<byte @Nullable []> found = claim(keys, InsertLock.ABSENT).values();
        int taken = 0;
        while (taken < keys.size() && found.get(taken) == null) {
          taken++;
        }
        if (taken == keys.size()
            || claim(List.of(keys.get(taken)), InsertLock.ALL).values().getFirst() != null) {
          return found;
        }
      }
    }

    /// A fixed snapshot cannot look at a key twice, because the first look counts as a read.
    private boolean mayLockEntryBeforeRow(List<byte[]> keys) {
      return keys.size() > 1
          && tables.locks().readCommitted()
          && Lists.any(table.indexes(), index -> index.unique() && !index.primary())
          && tables.locks().locksInsertedKeys(table, keys.size());
    }

    /// Looks up unique keys that new rows need, and locks them if the transaction locks its
    /// inserts.
    public LockedRows claim(List<byte[]> keys, InsertLock kind) {
      if (keys.isEmpty()) {
        return LockedRows.uncontended(List.of());
      }
      boolean locks = tables.locks().locksInsertedKeys(table, keys.size());
      prefetches.beforeRead(stored, keys, locks ? RowLock.CHANGE : null);
      return locks ? stored.lockForInsert(keys, kind) : LockedRows.uncontended(stored.get(keys));
    }

    /// Like {@link #get}, without locks, for keys that no other transaction writes.
    List<byte @Nullable []> getOwn(List<byte[]> keys) {
      return keys.isEmpty() ? List.of() : stored.get(keys);
    }

    @Override
    public boolean tryDeferAbsenceCheck(List<EntryWrites.KeyClaim> keys) {
      // The commit checks only the shards, and a cached table must be locked first.
      return !table.temporary()
          && !table.cached()
          && (blindWrites.tryAssumeAbsent(keys) || tryCheckLater(keys));
    }

    private boolean tryCheckLater(List<EntryWrites.KeyClaim> claims) {
      if (lateChecks == null
          || claims.size() > PendingInserts.STATEMENT_KEYS_MAX
          || Lists.any(claims, claim -> claim.duplicate() == null)) {
        return false;
      }
      List<byte[]> keys = Lists.map(claims, EntryWrites.KeyClaim::key);
      List<EntryWrites.KeyClaim> detached = Lists.map(claims, StatementWrites::detached);
      if (tables.locks().locksInsertedKeys(table, keys.size())) {
        lateChecks.add(
            List.of(),
            Lists.map(keys, key -> new KeyLock(key, RowLock.CHANGE.strength())),
            () ->
                BlindWrites.firstDuplicate(
                    detached, all -> stored.lockForInsert(all, InsertLock.ALL).values()));
      } else {
        lateChecks.add(keys, List.of(), () -> BlindWrites.firstDuplicate(detached, stored::get));
      }
      return true;
    }

    @Override
    public boolean maySkipReads() {
      return transaction.readTimestamp() != 0;
    }

    @Override
    public List<byte @Nullable []> peek(List<byte[]> keys) {
      return stored.peek(keys);
    }

    @Override
    public int rowVersion() {
      return rowVersion.getAsInt();
    }

    @Override
    public void releaseUniqueKeys(EntryLayout index, List<byte[]> keys) {
      DmlLockPolicy locks = tables.locks();
      if (index.index().unique()
          && !index.index().primary()
          && locks.lockForUniqueKeys(keys.size()) != null) {
        var _ = stored.lock(keys, LockStrength.UPDATE, LockWait.WAIT);
      } else if (removalLocks + keys.size() <= REMOVAL_LOCKS_MAX
          && locks.locksInsertedKeys(index.table(), keys.size())) {
        removalLocks += keys.size();
        transaction.lockRemoved(keys);
      }
    }
  }
}
