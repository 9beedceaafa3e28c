package io.halcyon.sql.engine.lock;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.storage.RowLocks;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TableUses;
import io.halcyon.sql.storage.WaitTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// A set of metadata locks on tables. Separate transactions hold the locks, so they can be released
/// early, can be acquired by another thread, and add no shard to a commit. The locks may be lost at
/// any time: they decide only who waits, and correctness never depends on them (docs/adr/0048).
///
/// A table has two locks. All its users share the one with the table's id; its writers also share
/// the {@linkplain #writerLocks writers' lock}. The users of a sequence share only the latter.
///
/// A database has two locks, which only the automatic move of a table takes exclusively. All
/// transactions share the {@linkplain #databaseLock first}, and those that could not follow a move
/// also the {@linkplain #snapshotLock second}.
///
/// Owned by one thread at a time.
public final class MetadataLocks implements AutoCloseable {
  /// How often a waiter checks whether to keep waiting.
  static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /// How often the wait to separate a database's locks polls. It may wait for a move that waits for
  /// those locks.
  private static final int SEPARATION_POLLS_MAX = 20;

  private final Storage storage;
  private final LockStrength strength;
  // The transactions, each with the locks that it holds.
  private final Map<StorageTransaction, List<Integer>> lockHolders = new LinkedHashMap<>();
  private final Set<Integer> held = new HashSet<>();

  public MetadataLocks(Storage storage, LockStrength strength) {
    this.storage = storage;
    this.strength = strength;
  }

  /// Returns the ids of the tables' writers' locks, which are the negated table ids.
  public static List<Integer> writerLocks(List<Integer> tables) {
    return Lists.map(tables, table -> -table);
  }

  /// Returns the id of a database's lock, which is below those of all writers' locks.
  public static int databaseLock(int database) {
    return Integer.MIN_VALUE + database;
  }

  /// Returns the id of a database's snapshot lock. It lies in the range of the databases' locks,
  /// counted from the other end.
  public static int snapshotLock(int database) {
    return TableUses.LOWEST_TABLE_LOCK - 1 - database;
  }

  /// Returns the locks of its database that a transaction shares.
  ///
  /// @param pinned whether it could not follow the move of a table that it has not locked
  public static List<Integer> databaseLocks(int database, boolean pinned) {
    return pinned
        ? List.of(databaseLock(database), snapshotLock(database))
        : List.of(databaseLock(database));
  }

  /// Returns whether a lock is one of the two of a database.
  static boolean isDatabaseLock(int lockId) {
    return lockId < TableUses.LOWEST_TABLE_LOCK;
  }

  public static boolean isWriterLock(int lockId) {
    return lockId < 0;
  }

  public static int table(int lockId) {
    return Math.abs(lockId);
  }

  public static List<Integer> tables(Collection<Integer> lockIds) {
    return lockIds.stream().map(MetadataLocks::table).distinct().toList();
  }

  boolean holds(Collection<Integer> tables) {
    return held.containsAll(tables);
  }

  /// Acquires the locks that are free, and returns the others.
  public List<Integer> acquireAvailable(Collection<Integer> tables) {
    List<Integer> wanted = tables.stream().filter(table -> !held.contains(table)).toList();
    if (wanted.isEmpty()) {
      return wanted;
    }
    List<byte[]> lockKeys = wanted.stream().map(LeaseStore::metadataLockKey).toList();
    List<Integer> granted = new ArrayList<>();
    boolean[] skipped = newLockHolder(granted).lock(lockKeys, strength, LockWait.SKIP).skipped();
    List<Integer> others = new ArrayList<>();
    for (int i = 0; i < skipped.length; i++) {
      (skipped[i] ? others : granted).add(wanted.get(i));
    }
    held.addAll(granted);
    return others;
  }

  /// Acquires all locks, waiting for as long as `keepWaiting` returns true. Returns whether all are
  /// held.
  public boolean acquire(Collection<Integer> tables, BooleanSupplier keepWaiting) {
    return acquireWhile(tables, _ -> keepWaiting.getAsBoolean());
  }

  /// Like {@link #acquire}, and tells `keepWaiting` which lock it waits for.
  boolean acquireWhile(Collection<Integer> tables, IntPredicate keepWaiting) {
    for (int table : toAwait(tables)) {
      // Each wait uses a new transaction that holds no lock, so it is never a deadlock victim.
      StorageTransaction lockHolder = newLockHolder(List.of(table));
      try (WaitTimer timer = storage.waitTimer()) {
        timer.waiting();
        while (!await(lockHolder, LeaseStore.metadataLockKey(table), strength)) {
          if (!keepWaiting.test(table)) {
            lockHolder.rollback();
            lockHolders.remove(lockHolder);
            return false;
          }
        }
      }
      held.add(table);
    }
    return true;
  }

  /// Acquires what is free, and returns the other locks in the order in which to wait for them. A
  /// writer takes no table's lock before that table's writers' lock: the DDL that holds the latter
  /// may go on to need the former. A move likewise goes on from a database's lock to a table's.
  private List<Integer> toAwait(Collection<Integer> tables) {
    List<Integer> wanted = Lists.filter(tables, table -> !held.contains(table));
    List<Integer> blocked = acquireAvailable(wanted);
    if (strength != LockStrength.SHARE
        || !Lists.any(
            blocked,
            id -> isDatabaseLock(id) || (isWriterLock(id) && wanted.contains(table(id))))) {
      return blocked;
    }
    release(wanted::contains);
    return wanted.stream().sorted().toList();
  }

  /// Waits for a lock until the holder's timeout, and returns whether it was acquired.
  static boolean await(RowLocks lockHolder, byte[] key, LockStrength strength) {
    try {
      var _ = lockHolder.lock(List.of(key), strength, LockWait.WAIT);
      return true;
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.LockNotAvailable) {
        return false;
      }
      throw e;
    }
  }

  /// Takes over the locks of another set of the same strength, and leaves that set empty.
  void takeOver(MetadataLocks others) {
    lockHolders.putAll(others.lockHolders);
    held.addAll(others.held);
    others.lockHolders.clear();
    others.held.clear();
  }

  /// Releases the selected locks, and those that were acquired together with them.
  void release(Predicate<Integer> selected) {
    for (var holder : new LinkedHashMap<>(lockHolders).entrySet()) {
      if (Lists.any(holder.getValue(), selected)) {
        holder.getKey().rollback();
        holder.getValue().forEach(held::remove);
        lockHolders.remove(holder.getKey());
      }
    }
  }

  /// Releases the locks that are not selected. The others are held throughout, so a lock stays if
  /// one that was acquired together with it cannot be acquired again.
  void retain(Predicate<Integer> selected) {
    for (var holder : new LinkedHashMap<>(lockHolders).entrySet()) {
      List<Integer> kept = Lists.filter(holder.getValue(), selected);
      if (kept.size() < holder.getValue().size()) {
        try (MetadataLocks again = new MetadataLocks(storage, strength)) {
          if (again.acquireAvailable(kept).isEmpty()) {
            holder.getKey().rollback();
            holder.getValue().forEach(held::remove);
            lockHolders.remove(holder.getKey());
            takeOver(again);
          }
        }
      }
    }
  }

  /// Gives the database's locks a holder of their own, so that no other lock's release ends them.
  /// One for which a move keeps waiting stays with its holder.
  void separateDatabaseLocks() {
    for (var holder : new LinkedHashMap<>(lockHolders).entrySet()) {
      List<Integer> own = Lists.filter(holder.getValue(), MetadataLocks::isDatabaseLock);
      if (!own.isEmpty() && holder.getValue().size() > own.size()) {
        try (MetadataLocks again = new MetadataLocks(storage, strength)) {
          AtomicInteger polls = new AtomicInteger();
          var _ = again.acquire(own, () -> polls.incrementAndGet() < SEPARATION_POLLS_MAX);
          lockHolders.put(
              holder.getKey(), Lists.filter(holder.getValue(), id -> !again.held.contains(id)));
          takeOver(again);
        }
      }
    }
  }

  private StorageTransaction newLockHolder(List<Integer> locks) {
    StorageTransaction lockHolder = storage.beginLockHolder(POLL_INTERVAL);
    lockHolders.put(lockHolder, locks);
    return lockHolder;
  }

  /// Releases all locks. The object can be used again.
  @Override
  public void close() {
    lockHolders.keySet().forEach(StorageTransaction::rollback);
    lockHolders.clear();
    held.clear();
  }
}
