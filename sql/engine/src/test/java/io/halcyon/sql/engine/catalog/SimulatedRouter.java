package io.halcyon.sql.engine.catalog;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.DatabaseClasses;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.catalog.LeaseHistory.Use;
import io.halcyon.sql.engine.catalog.SimulatedThreads.Host;
import io.halcyon.sql.engine.lock.SharedMetadataLocks;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.storage.StorageTransaction;
import java.time.Duration;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A router with the production leases and fences. Its sessions use them as transactions and DDL
/// do, and tell the history what they rely on.
final class SimulatedRouter {
  static final Duration LEASE = Duration.ofSeconds(6);
  private static final Duration FENCE_RENEWAL = Duration.ofSeconds(3);

  /// The rows of cached tables and metadata locks are outside the simulation.
  private static final InMemoryStorage UNUSED = new InMemoryStorage();

  final Host host;
  final SimulatedStorage connection;
  final CatalogLeases leases;
  private final LeaseSimulation simulation;
  private final RandomGenerator random;
  private final SimulatedShard shard;
  // Not shared with the renewals, because the wait for its lock would stop the simulation.
  private final CatalogCache catalogs;
  private final SharedMetadataLocks locks = new SharedMetadataLocks(UNUSED);

  SimulatedRouter(LeaseSimulation simulation) {
    this.simulation = simulation;
    this.random = simulation.random;
    this.shard = simulation.shard;
    long firstId = random.nextLong();
    boolean reusesIds = simulation.mutation == LeaseMutation.REUSES_FENCE_KEY;
    this.host =
        simulation.threads
        .new Host(
            random.nextLong(),
            random.nextDouble(0.96, 1.04),
            () -> reusesIds ? firstId : random.nextLong());
    this.connection = new SimulatedStorage(shard, host, simulation.mutation);
    this.catalogs = new CatalogCache(connection.storage);
    var memory =
        new ProcessMemory(1 << 20, 1 << 20, new SpillSpace(SpillSpace.systemDirectory(), 0));
    var tables = new TableCache(UNUSED, memory, SystemClock.INSTANCE);
    var leased = new CatalogCache(connection.storage);
    this.leases = new CatalogLeases(connection.storage, leased::layouts, tables, LEASE, host, host);
  }

  /// Starts a thread that repeats an action, with pauses up to a limit.
  void repeat(int pauseMaxMillis, Runnable action) {
    var _ =
        host.start(() -> {
          while (true) {
            sleepUpTo(pauseMaxMillis);
            try {
              action.run();
            } catch (HalcyonException _) {
              // A client sees the error, and goes on.
            }
          }
        });
  }

  private void sleepUpTo(int millis) {
    host.sleep(Duration.ofMillis(random.nextInt(millis)));
  }

  /// Runs a transaction, and returns its lease; null if it got none.
  @Nullable CatalogLease transact(int database) {
    CatalogLease lease = leases.enter(database);
    if (lease == null) {
      return null;
    }
    try {
      do {
        read(lease, database);
        sleepUpTo(random.nextInt(30) == 0 ? 2_000 : 30);
      } while (random.nextInt(3) == 0);
      if (lease.wasReturnedInTime()) {
        rely("returned", lease, database, lease.returnedAt());
      }
      if (random.nextBoolean() && lease.beginCommit()) {
        commit(lease, database);
      }
      return lease;
    } finally {
      lease.leave(locks);
    }
  }

  /// Starts a session that reads under its database's lease every few milliseconds.
  void keepReading(int database) {
    repeat(
        20,
        () -> {
          CatalogLease lease = leases.enter(database);
          if (lease != null) {
            read(lease, database);
            lease.leave(locks);
          }
        });
  }

  private void read(CatalogLease lease, int database) {
    boolean cached = !lease.layouts().snapshot().in(database).cachedTables().isEmpty();
    long at = shard.timestamp();
    if (cached && leases.isValid(lease)) {
      rely("cached", lease, database, at);
    } else if (at <= lease.until()) {
      rely("read", lease, database, at);
    }
  }

  /// Above the lease's expiry a commit would validate its tables.
  private void commit(CatalogLease lease, int database) {
    long until = lease.until();
    try {
      shard.sendCommit(
          host,
          () -> {
            long at = shard.timestamp();
            if (at <= until) {
              rely("commit", lease, database, at);
            }
          });
    } catch (HalcyonException e) {
      if (simulation.mutation != LeaseMutation.FORGETS_AMBIGUOUS_COMMIT) {
        leases.recordAmbiguousCommit(lease, until);
      }
    } finally {
      lease.endCommit();
    }
  }

  private void rely(String kind, CatalogLease lease, int database, long at) {
    simulation.history.onUse(new Use(kind, database, lease.version(), at));
  }

  /// Commits DDL in a database.
  ///
  /// @param locksTables whether it first raises the fence for the locks of its tables
  void change(int database, CatalogChanges.Kind kind, boolean locksTables) {
    CatalogFence fence =
        new CatalogFence(connection.storage, leases, host, DatabaseClasses.ofDatabase(database));
    boolean[] open = {true};
    var _ = host.start(() -> renewWhile(open, fence));
    try (fence) {
      if (locksTables) {
        lockWithBackoff(fence);
      }
      editAndCommit(fence, database, kind, locksTables);
    } finally {
      open[0] = false;
    }
  }

  private void lockWithBackoff(CatalogFence fence) {
    fence.raiseAndAwaitLeases(Duration.ZERO);
    while (!random.nextBoolean()) {
      fence.remove();
      sleepUpTo(100);
      fence.raiseAndAwaitLeases(Duration.ZERO);
    }
  }

  /// @param slow whether it may pause between its wait for the leases and its commit
  void editAndCommit(CatalogFence fence, int database, CatalogChanges.Kind kind, boolean slow) {
    LeaseHistory.Change[] change = new LeaseHistory.Change[1];
    StorageTransaction transaction =
        connection.beginChange(at ->
            simulation.history.onChange(
                new LeaseHistory.Change(change[0].version(), at, change[0].databases())));
    CatalogSnapshot before = catalogs.snapshot(transaction);
    CatalogEdit edit = new CatalogEdit(before);
    Set<Integer> noticing = simulation.changes.apply(kind, edit, database, random);
    change[0] = new LeaseHistory.Change(before.version() + 1, 0, noticing);
    if (simulation.mutation != LeaseMutation.ROLE_FENCES_ONE_CLASS
        || kind != CatalogChanges.Kind.ROLE) {
      var _ = fence.cover(edit.classes(edit.affected()));
    }
    fence.raiseAndAwaitLeases(Duration.ZERO);
    edit.write(transaction, connection.storage.clusterVersion(), _ -> false);
    if (slow) {
      sleepUpTo(4_000);
    }
    var _ =
        slow && random.nextBoolean()
            ? fence.commit(transaction, Long.MAX_VALUE)
            : fence.commitAndRemove(transaction, Long.MAX_VALUE);
  }

  private void renewWhile(boolean[] open, CatalogFence fence) {
    for (host.sleep(FENCE_RENEWAL); open[0]; host.sleep(FENCE_RENEWAL)) {
      try {
        fence.renew();
      } catch (HalcyonException _) {
        // The next round tries again.
      }
    }
  }
}
