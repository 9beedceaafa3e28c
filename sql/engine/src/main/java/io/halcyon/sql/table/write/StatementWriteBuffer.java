package io.halcyon.sql.table.write;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryWrites;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.storage.KeyWrites;
import io.halcyon.sql.storage.LockHints.KeyLock;
import io.halcyon.sql.storage.RowLocks.InsertLock;
import io.halcyon.sql.storage.RowLocks.LockedRows;
import io.halcyon.sql.storage.SpillingMap;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TableStorage;
import io.halcyon.sql.table.scan.DmlLockPolicy;
import io.halcyon.sql.table.scan.EntrySource;
import io.halcyon.sql.table.scan.TableReader;
import io.halcyon.sql.table.scan.TransactionTables;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Buffers the writes of a multi-part statement, whose parts must all see the state before the
/// statement. The writes reach the transaction when all parts have finished. Until then only the
/// write path sees them; scans and locks do not. Other statements write through. Owned by the
/// session's thread.
public final class StatementWriteBuffer {
  /// The limit of a transaction's keys in {@link io.halcyon.sql.storage.HeldLocks#lockRemoved},
  /// whose locks count towards no other limit.
  private static final int REMOVAL_LOCKS_MAX = 10_000;

  private final TransactionTables storage;
  private final StorageTransaction transaction;
  private final TableReader tables;
  private final BlindWrites blindWrites;
  private final Prefetches prefetches;
  private final IntSupplier rowVersion;
  private @Nullable SpillingMap buffer;
  // The storage of each table that has had a buffered write, by its storage id.
  private final Map<Integer, KeyWrites> destinations = new HashMap<>();
  private ExpressionMemory expressionMemory = ExpressionMemory.UNLIMITED;
  private int removalLocks;
  private PendingInserts.@Nullable Checks lateChecks;

  /// @param value null for a deletion
  private record BufferedEntry(
      int destination, byte @Nullable [] value, boolean derived, boolean keepsKeys) {
    private static final int REMOVED = 1;
    private static final int DERIVED = 2;
    private static final int KEEPS_KEYS = 4;
    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    /// Returns `flags (1 B) | destination (4 B) | value`.
    byte[] encode() {
      int flags =
          (value == null ? REMOVED : 0) | (derived ? DERIVED : 0) | (keepsKeys ? KEEPS_KEYS : 0);
      byte[] rest = value == null ? new byte[0] : value;
      return ByteBuffer.allocate(HEADER_BYTES + rest.length)
          .put((byte) flags)
          .putInt(destination)
          .put(rest)
          .array();
    }

    static BufferedEntry decode(byte[] bytes) {
      int flags = bytes[0];
      return new BufferedEntry(
          ByteBuffer.wrap(bytes).getInt(1),
          (flags & REMOVED) != 0 ? null : Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length),
          (flags & DERIVED) != 0,
          (flags & KEEPS_KEYS) != 0);
    }

    BufferedEntry after(BufferedEntry before) {
      return new BufferedEntry(
          destination, value, derived && before.derived, keepsKeys && before.keepsKeys);
    }
  }

  public StatementWriteBuffer(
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

  /// Starts to buffer writes.
  ///
  /// @param statement accounts for the buffer's memory
  public void startBuffering(ExpressionMemory statement) {
    expressionMemory = statement;

    buffer = new SpillingMap(transaction);
  }

  public boolean isBuffering() {
    return buffer != null;
  }

  /// Flushes the buffered writes to the transaction and stops buffering.
  public void flush() {
    SpillingMap writes = buffer;
    buffer = null;
    if (writes != null) {
      try (writes) {
        writes.forEach((key, encoded) -> {
          BufferedEntry write = BufferedEntry.decode(encoded);
          write(Objects.requireNonNull(destinations.get(write.destination())), key, write);
        });
      }
    }
  }

  private void write(KeyWrites to, byte[] key, BufferedEntry write) {
    byte[] value = write.value();
    if (buffer != null) {
      destinations.put(write.destination(), to);
      byte[] before = buffer.get(key);
      buffer.put(
          key, (before == null ? write : write.after(BufferedEntry.decode(before))).encode());
      expressionMemory.onRowsHeld(buffer.memoryBytes());
      return;
    }
    storage.onWrite(write.destination());
    if (write.derived()) {
      to.putDerived(key, value);
    } else if (value == null) {
      to.delete(key);
    } else if (write.keepsKeys()) {
      to.putKeepingKeys(key, value);
    } else {
      to.put(key, value);
    }
  }

  /// Suspends buffering for a function call. The returned action restores the previous buffer.
  public Runnable suspend() {
    blindWrites.onFunctionCall();
    SpillingMap outer = buffer;
    ExpressionMemory outerMemory = expressionMemory;

    buffer = null;
    lateChecks = null;
    return () -> {
      lateChecks = null;
      buffer = outer;
      expressionMemory = outerMemory;
    };
  }

  /// Begins a statement. Discards the buffered writes of a failed one.
  public void beginStatement(UniqueCheck check) {
    blindWrites.beginStatement(check);
    lateChecks = null;
    if (buffer != null) {
      buffer.close();
    }
    buffer = null;
  }

  /// Returns the keys with a prefix that have a buffered deletion if `removed` is true, or a
  /// buffered value otherwise.
  public List<byte[]> bufferedKeys(byte[] prefix, boolean removed) {
    List<byte[]> keys = new ArrayList<>();
    if (buffer != null) {
      buffer.forEach(
          prefix,
          StoredKey.prefixEnd(prefix),
          (key, write) -> {
            if ((BufferedEntry.decode(write).value() == null) == removed) {
              keys.add(key);
            }
          });
    }
    return keys;
  }

  /// Returns whether a key has a buffered write.
  public boolean isBuffered(byte[] key) {
    return buffer != null && buffer.contains(key);
  }

  /// Waits for the transactions that are removing entries which this one has found, and returns
  /// whether one of those is gone. It locks none that stays.
  public boolean awaitRemovals(TableDescriptor table, List<byte[]> keys) {
    TableStorage stored = storage.storageOf(table);
    List<byte[]> shared = Lists.filter(keys, key -> !isBuffered(key) && !stored.hasWritten(key));
    return !shared.isEmpty()
        && stored.lockForInsert(shared, InsertLock.ABSENT).values().stream()
            .anyMatch(value -> value == null);
  }

  private List<byte @Nullable []> withBuffered(List<byte[]> keys, List<byte @Nullable []> stored) {
    List<byte @Nullable []> found = new ArrayList<>(stored);
    if (buffer != null) {
      for (int i = 0; i < keys.size(); i++) {
        byte[] write = buffer.get(keys.get(i));
        if (write != null) {
          found.set(i, BufferedEntry.decode(write).value());
        }
      }
    }
    return found;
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

  /// Writes the keys of one table, and reads them with the statement's buffered writes.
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

    private void add(byte[] key, byte @Nullable [] value, boolean derived, boolean keepsKeys) {
      if (metered) {
        storage.onGrowth(table, value == null ? -key.length : key.length + value.length);
      }
      write(stored, key, new BufferedEntry(table.storage(), value, derived, keepsKeys));
    }

    @Override
    public void put(byte[] key, byte[] value) {
      add(key, value, false, false);
    }

    @Override
    public void putKeepingKeys(byte[] key, byte[] value) {
      add(key, value, false, true);
    }

    @Override
    public void delete(byte[] key) {
      add(key, null, false, false);
    }

    @Override
    public void writeDerived(byte[] key, byte @Nullable [] value) {
      add(key, value, true, false);
    }

    @Override
    public List<byte @Nullable []> get(List<byte[]> keys) {
      RowLock lock = tables.locks().lockForUniqueKeys(keys.size());
      prefetches.beforeRead(stored, keys, lock);
      return withBuffered(keys, EntrySource.read(stored, keys, lock));
    }

    /// Returns the values of keys that the statement has written.
    public List<byte @Nullable []> written(List<byte[]> keys) {
      return withBuffered(keys, stored.peek(keys));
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
      LockedRows found =
          locks ? stored.lockForInsert(keys, kind) : LockedRows.uncontended(stored.get(keys));
      return new LockedRows(withBuffered(keys, found.values()), found.skipped(), found.changed());
    }

    /// Like {@link #get}, without locks, for keys that no other transaction writes.
    List<byte @Nullable []> getOwn(List<byte[]> keys) {
      return keys.isEmpty() ? List.of() : withBuffered(keys, stored.get(keys));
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
      List<EntryWrites.KeyClaim> detached = Lists.map(claims, StatementWriteBuffer::detached);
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
