package io.halcyon.sql.catalog.store;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CronObjects;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.StorageMeter.Quota;
import io.halcyon.sql.storage.Savepoints;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The growth of stored data by one transaction or backfill, which is checked against the limits of
/// databases and roles. What counts is the net growth, so a transaction that deletes at least as
/// much as it writes is never refused. Owned by one thread.
public final class StorageCharge implements AutoCloseable {
  /// Up to this growth, a transaction is checked only at its commit. It can thus write a history
  /// row before it deletes.
  private static final long UNCHECKED_BYTES = 1 << 20;

  /// Beyond that, it is checked each time it has grown by this much.
  private static final long STEP_BYTES = 128 << 10;

  private static final Set<String> SCHEDULER_TABLES = Set.of("job_run_details", "job_state");

  /// A table's growth, and the quotas for which it counts.
  ///
  /// @param firstStorage the table's storage id at the first write
  /// @param inFirstStorage the part of `bytes` that was written there
  /// @param removed the bytes that were deleted or overwritten
  private record Growth(
      List<Quota> quotas, long bytes, int firstStorage, long inFirstStorage, long removed) {
    Growth plus(TableDescriptor table, long more) {
      return new Growth(
          quotas,
          bytes + more,
          firstStorage,
          inFirstStorage + (table.storage() == firstStorage ? more : 0),
          removed + Math.max(0, -more));
    }
  }

  /// The growth within one quota.
  private static final class Sum {
    private long bytes;
    // The part of it that other writers of this process see.
    private long announced;
  }

  private final StorageMeter meter;
  private final Supplier<CatalogSnapshot> committed;
  private final Supplier<CatalogSnapshot> catalog;
  private final BooleanSupplier edited;

  // These are created lazily, because most transactions meet no limit.
  private @Nullable Map<Integer, Growth> byTable;
  private @Nullable Map<StorageAccount, Sum> sums;
  private @Nullable Savepoints<Map<Integer, Growth>> savepoints;

  /// @param committed supplies a committed catalog, without temporary objects
  /// @param catalog supplies the catalog as the writer sees it
  /// @param edited tells whether that has uncommitted changes
  public StorageCharge(
      StorageMeter meter,
      Supplier<CatalogSnapshot> committed,
      Supplier<CatalogSnapshot> catalog,
      BooleanSupplier edited) {
    this.meter = meter;
    this.committed = committed;
    this.catalog = catalog;
    this.edited = edited;
  }

  private List<Quota> quotasOf(TableDescriptor table) {
    Growth known = byTable == null ? null : byTable.get(table.id());
    if (known != null) {
      return known.quotas;
    }
    return meter.hasLimits(committed.get()) && !isOfScheduler(table)
        ? meter.quotasOf(table, catalog.get(), edited.getAsBoolean())
        : List.of();
  }

  /// The scheduler must be able to record a run that deletes rows.
  private boolean isOfScheduler(TableDescriptor table) {
    if (!SCHEDULER_TABLES.contains(table.name())) {
      return false;
    }
    CronObjects cron = CronObjects.of(catalog.get());
    return cron != null && cron.schema().id() == table.schema();
  }

  /// Returns whether a table counts against any limit.
  public boolean isLimited(TableDescriptor table) {
    return !quotasOf(table).isEmpty();
  }

  /// Returns whether a table is known to be below its limits. Never blocks.
  public boolean hasRoom(TableDescriptor table) {
    return quotasOf(table).stream()
        .allMatch(quota -> quota.account().isKnownToFit(1, quota.bytesMax()));
  }

  /// Records that a table grows, or with a negative number shrinks. May block.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53400
  public void add(TableDescriptor table, long bytes) {
    List<Quota> quotas = quotasOf(table);
    if (quotas.isEmpty()) {
      return;
    }
    byTable = byTable == null ? new HashMap<>() : byTable;
    byTable.compute(
        table.id(),
        (_, old) ->
            (old == null ? new Growth(quotas, 0, table.storage(), 0, 0) : old).plus(table, bytes));
    quotas.forEach(quota -> sumOf(quota.account()).bytes += bytes);
    for (Quota quota : quotas) {
      Sum sum = sumOf(quota.account());
      if (sum.bytes > UNCHECKED_BYTES && sum.bytes >= sum.announced + STEP_BYTES) {
        require(quota, sum);
      }
    }
  }

  private Sum sumOf(StorageAccount account) {
    sums = sums == null ? new HashMap<>() : sums;
    return sums.computeIfAbsent(account, _ -> new Sum());
  }

  private static void announce(StorageAccount account, Sum sum, long bytes) {
    if (bytes != sum.announced) {
      account.uncommitted.addAndGet(bytes - sum.announced);
      sum.announced = bytes;
    }
  }

  /// Checks the whole growth. Called before the commit. May block.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53400
  public void require() {
    if (byTable != null) {
      if (edited.getAsBoolean()) {
        byTable.replaceAll(this::chargedToNewOwner);
      }
      byTable.values().stream()
          .flatMap(growth -> growth.quotas.stream())
          .distinct()
          .forEach(quota -> require(quota, sumOf(quota.account())));
    }
  }

  /// The growth of a table that has been given away counts for both owners.
  private Growth chargedToNewOwner(int id, Growth growth) {
    List<Quota> all = new ArrayList<>(growth.quotas);
    if (catalog.get().find(id) instanceof TableDescriptor table) {
      for (Quota quota : meter.quotasOf(table, catalog.get(), true)) {
        if (!Lists.any(all, known -> known.account().equals(quota.account()))) {
          all.add(quota);
          sumOf(quota.account()).bytes += growth.bytes;
        }
      }
    }
    return new Growth(
        all, growth.bytes, growth.firstStorage, growth.inFirstStorage, growth.removed);
  }

  private void require(Quota quota, Sum sum) {
    StorageAccount account = quota.account();
    if (sum.bytes <= 0) {
      return;
    }
    // Of two writers that want the same room, at least one sees the other.
    announce(account, sum, sum.bytes);
    long room = quota.bytesMax() - sum.bytes - (account.uncommitted.get() - sum.announced);
    if (account.estimate(quota.bytesMax()) <= room) {
      return;
    }
    long stored = account.exact();
    // A rewrite, refresh or reload replaces storage, and may reuse its room.
    long freed = edited.getAsBoolean() ? freedIn(account) : 0;
    if (stored - freed > room && sum.bytes > freed) {
      throw quota.exceeded(stored, sum.bytes - freed);
    }
  }

  /// Returns the size of the dropped and replaced storage, less what was deleted from it before.
  /// That already counts in the growth.
  private long freedIn(StorageAccount account) {
    long freed = 0;
    for (var each : account.freedBy(committed.get(), catalog.get()).entrySet()) {
      Growth growth = byTable == null ? null : byTable.get(each.getKey());
      if (growth == null || !hasStorage(committed.get(), each.getKey(), growth.firstStorage)) {
        freed += each.getValue();
      } else if (hasStorage(catalog.get(), each.getKey(), growth.firstStorage)) {
        // It is not known which of the deletions were from the dropped indexes.
        freed += Math.max(0, each.getValue() - growth.removed);
      } else {
        freed += each.getValue() + growth.inFirstStorage;
      }
    }
    return freed;
  }

  private static boolean hasStorage(CatalogSnapshot version, int id, int storage) {
    return version.find(id) instanceof TableDescriptor table && table.storage() == storage;
  }

  /// Ends the charge of a backfill, and returns its growth for the transaction that commits it.
  public long handOver() {
    long bytes = byTable == null ? 0 : byTable.values().stream().mapToLong(Growth::bytes).sum();
    close();
    return bytes;
  }

  public void savepoint(String name) {
    savepoints = savepoints == null ? new Savepoints<>() : savepoints;
    savepoints.add(name, byTable == null ? Map.of() : Map.copyOf(byTable));
  }

  public void rollbackTo(String name) {
    Map<Integer, Growth> then = Objects.requireNonNull(savepoints).backTo(name);
    if (byTable != null) {
      close();
      byTable = new HashMap<>(then);
      for (Growth growth : then.values()) {
        growth.quotas.forEach(quota -> sumOf(quota.account()).bytes += growth.bytes);
      }
    }
  }

  public void release(String name) {
    Objects.requireNonNull(savepoints).release(name);
  }

  /// Records that the growth has been committed.
  public void onCommitted() {
    if (byTable != null) {
      byTable.forEach((id, growth) -> {
        if (catalog.get().find(id) instanceof TableDescriptor table) {
          long kept =
              growth.bytes - (table.storage() == growth.firstStorage ? 0 : growth.inFirstStorage);
          growth.quotas.forEach(each -> each.account().add(StoredRange.rowsOf(table), kept));
        }
      });
      close();
    }
  }

  /// Forgets the growth.
  @Override
  public void close() {
    if (sums != null) {
      sums.forEach((account, sum) -> announce(account, sum, 0));
    }
    sums = null;
    byTable = null;
  }
}
