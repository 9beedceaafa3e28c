package io.halcyon.sql.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.WaitTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// A set of metadata locks on tables. Separate transactions hold the locks, so they can be released
/// early, can be acquired by another thread, and add no shard to a commit. The locks may be lost at
/// any time: they decide only who waits, and correctness never depends on them (docs/adr/0048).
///
/// A table has two locks. All its users share the one with the table's id; its writers also share
/// the {@linkplain #ofWriters writers' lock}.
///
/// Owned by one thread at a time.
final class Gates implements AutoCloseable {
  /// How often a waiter checks whether to keep waiting.
  private static final Duration SLICE = Duration.ofMillis(50);

  private final Storage storage;
  private final LockStrength strength;
  private final List<StorageTransaction> keepers = new ArrayList<>();
  private final Set<Integer> held = new HashSet<>();

  Gates(Storage storage, LockStrength strength) {
    this.storage = storage;
    this.strength = strength;
  }

  /// Returns the ids of the tables' writers' locks, which are the negated table ids.
  static List<Integer> ofWriters(List<Integer> tables) {
    return Lists.map(tables, table -> -table);
  }

  static boolean isOfWriters(int gate) {
    return gate < 0;
  }

  static int table(int gate) {
    return Math.abs(gate);
  }

  static List<Integer> tables(Collection<Integer> gates) {
    return gates.stream().map(Gates::table).distinct().toList();
  }

  boolean holds(Collection<Integer> tables) {
    return held.containsAll(tables);
  }

  /// Acquires the locks that are free, and returns the others.
  List<Integer> takeFree(Collection<Integer> tables) {
    List<Integer> wanted = tables.stream().filter(table -> !held.contains(table)).toList();
    if (wanted.isEmpty()) {
      return wanted;
    }
    List<byte[]> gates = wanted.stream().map(LeaseStore::gate).toList();
    boolean[] skipped = keeper().lock(gates, strength, LockWait.SKIP).skipped();
    List<Integer> others = new ArrayList<>();
    for (int i = 0; i < skipped.length; i++) {
      (skipped[i] ? others : held).add(wanted.get(i));
    }
    return others;
  }

  /// Acquires all locks, waiting for as long as `goOn` returns true. Returns whether all are held.
  boolean take(Collection<Integer> tables, BooleanSupplier goOn) {
    for (int table : takeFree(tables)) {
      // Each wait uses a new transaction that holds no lock, so it is never a deadlock victim.
      StorageTransaction keeper = keeper();
      try (WaitTimer timer = storage.waitTimer()) {
        timer.waiting();
        while (!await(keeper, table)) {
          if (!goOn.getAsBoolean()) {
            keeper.rollback();
            return false;
          }
        }
      }
      held.add(table);
    }
    return true;
  }

  private boolean await(StorageTransaction keeper, int table) {
    try {
      var _ = keeper.lock(List.of(LeaseStore.gate(table)), strength, LockWait.WAIT);
      return true;
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.LockNotAvailable) {
        return false;
      }
      throw e;
    }
  }

  /// Takes over the locks of another set of the same strength, and leaves that set empty.
  void takeOver(Gates others) {
    keepers.addAll(others.keepers);
    held.addAll(others.held);
    others.keepers.clear();
    others.held.clear();
  }

  private StorageTransaction keeper() {
    StorageTransaction keeper = storage.keeper(SLICE);
    keepers.add(keeper);
    return keeper;
  }

  /// Releases all locks. The object can be used again.
  @Override
  public void close() {
    keepers.forEach(StorageTransaction::rollback);
    keepers.clear();
    held.clear();
  }
}
