package io.halcyon.sql.catalog.store;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Limit;
import io.halcyon.sql.catalog.Limits;
import io.halcyon.sql.catalog.ObjectCounts;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.Storage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Measures the bytes that databases and roles store, and has the accounts of those with a limit
/// (docs/reference/tenant-limits.md#stored-bytes). Thread-safe.
public final class StorageMeter {
  /// The totals are reused for this many times as long as they took, and at least for a second.
  private static final int REUSE_FACTOR = 20;

  private static final long REUSE_NANOS_MIN = Duration.ofSeconds(1).toNanos();

  /// The blocks that a shard reads for the totals, if there are few databases.
  private static final int TOTALS_BLOCKS = 4_096;

  /// An account with its limit in some version of the catalog.
  record Quota(StorageAccount account, Limits limits) {
    long bytesMax() {
      return limits.get(Limit.STORED_BYTES);
    }

    /// May block.
    void requireRoom(long bytes) {
      long room = bytesMax() - bytes - account.uncommitted.get();
      if (account.estimate(bytesMax()) > room) {
        long stored = account.exact();
        if (stored > room) {
          throw exceeded(stored, bytes);
        }
      }
    }

    SqlError exceeded(long stored, long added) {
      return StorageMeter.exceeded(limits, stored, added);
    }
  }

  /// The quotas in the newest catalog that a writer has used.
  ///
  /// @param byHolder by the id of a database or role
  /// @param byTable caches {@link #quotasOf}
  /// @param byCaller caches {@link #keyQuotasOf}
  private record Quotas(
      CatalogSnapshot catalog,
      Map<Integer, Quota> byHolder,
      Map<Integer, List<Quota>> byTable,
      Map<Integer, KeyQuotas> byCaller) {
    Quotas(CatalogSnapshot catalog, Map<Integer, Quota> byHolder) {
      this(catalog, byHolder, new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
    }
  }

  private final Storage storage;
  private final PhysicalClock clock;
  private volatile Quotas quotas = new Quotas(new CatalogSnapshot(0, List.of()), Map.of());

  // Guards the next two fields, and is held during a measurement.
  private final Object totalsLock = new Object();
  private @Nullable StoredBytes totals;
  private long totalsUntilNanos;

  StorageMeter(Storage storage, PhysicalClock clock) {
    this.storage = storage;
    this.clock = clock;
  }

  /// Returns whether any database or role has a limit on its stored bytes. Costs one comparison
  /// while the version stays the same.
  ///
  /// @param committed a committed catalog, without temporary objects
  public boolean hasLimits(CatalogSnapshot committed) {
    if (committed.version() > quotas.catalog.version()) {
      follow(committed.whole());
    }
    return !quotas.byHolder.isEmpty();
  }

  private synchronized void follow(CatalogSnapshot whole) {
    Quotas old = quotas;
    if (whole.version() <= old.catalog.version()) {
      return;
    }
    Map<Integer, Quota> byHolder = new HashMap<>(old.byHolder);
    List<StorageAccount> outdated = new ArrayList<>();
    for (int id : old.catalog.changedIds(whole)) {
      Limits limits = Limits.of(whole.lookups().findShared(id));
      Quota known = byHolder.remove(id);
      if (limits.has(Limit.STORED_BYTES)) {
        StorageAccount account =
            known == null
                ? new StorageAccount(id, storage, () -> quotas.catalog, clock)
                : known.account;
        byHolder.put(id, new Quota(account, limits));
        if (known != null && hasGainedData(id, old.catalog, whole)) {
          outdated.add(account);
        }
      }
    }
    quotas = new Quotas(whole, byHolder);
    outdated.forEach(StorageAccount::invalidate);
  }

  /// Returns whether a role has been given an existing table, or one of a copied database.
  private static boolean hasGainedData(int holder, CatalogSnapshot before, CatalogSnapshot after) {
    return before.find(holder) instanceof RoleDescriptor earlier
        && after.find(holder) instanceof RoleDescriptor role
        && Lists.any(
            earlier.objectsDifferingIn(role),
            id ->
                role.owns().contains(id)
                    && !earlier.owns().contains(id)
                    && after.find(id) instanceof TableDescriptor table
                    && (before.find(id) != null || before.find(after.databaseOf(table)) == null));
  }

  /// Returns the quotas for which a table counts: those of its database and of its owner.
  ///
  /// @param edited whether the catalog has uncommitted changes
  List<Quota> quotasOf(TableDescriptor table, CatalogSnapshot catalog, boolean edited) {
    Quotas known = quotas;
    if (table.temporary() || known.byHolder.isEmpty()) {
      return List.of();
    }
    return edited || known.catalog.find(table.id()) == null
        ? lookUp(table, catalog, known)
        : known.byTable.computeIfAbsent(table.id(), _ -> lookUp(table, known.catalog, known));
  }

  private static List<Quota> lookUp(TableDescriptor table, CatalogSnapshot catalog, Quotas known) {
    return Stream.of(catalog.databaseOf(table), catalog.owner(table.id()).id())
        .flatMap(holder -> Stream.ofNullable(known.byHolder.get(holder)))
        .toList();
  }

  /// Returns the quotas for which a role's puts count, in the newest catalog that {@link
  /// #hasLimits} has seen. Never blocks.
  public KeyQuotas keyQuotasOf(int role) {
    Quotas known = quotas;
    return known.byHolder.isEmpty()
        ? KeyQuotas.NONE
        : known.byCaller.computeIfAbsent(
            role, _ -> KeyQuotas.of(known.catalog, role, known.byHolder));
  }

  private static SqlError exceeded(Limits limits, long stored, long added) {
    return limits
        .exceeded(Limit.STORED_BYTES, "size of stored data")
        .withDetail("It stores about %d bytes, and %d would be added.".formatted(stored, added))
        .withHint("Delete rows, or truncate or drop tables. An administrator can raise the limit.");
  }

  /// Checks that stored tables, such as restored ones, fit into the limits of the existing
  /// databases and roles that gain them. A restored database or role is exempt, so that a backup of
  /// one that was above its limit can be restored. Blocks.
  ///
  /// @throws SqlError 53400
  public static void requireRoomForGained(
      Storage storage, CatalogSnapshot before, CatalogSnapshot after, List<Integer> tables) {
    CatalogSnapshot whole = after.whole();
    Map<Integer, List<byte[]>> gained = new TreeMap<>();
    for (int id : tables) {
      Descriptor table = Objects.requireNonNull(whole.find(id));
      int owner = whole.owner(id).id();
      for (int holder :
          before.whole().has(id) ? List.of(owner) : List.of(whole.databaseOf(table), owner)) {
        gained
            .computeIfAbsent(holder, _ -> new ArrayList<>())
            .addAll(Lists.map(StoredRange.of(table), StoredRange::prefix));
      }
    }
    gained.forEach((holder, prefixes) -> {
      Limits limits = Limits.of(before.whole().find(holder));
      if (limits.has(Limit.STORED_BYTES)) {
        List<byte[]> old = new ArrayList<>(KeyQuotas.prefixesOf(before, holder));
        StorageAccount.rangesOf(before, holder).forEach(range -> old.add(range.prefix()));
        long stored = StorageAccount.liveBytes(storage, old, StorageAccount.PRECISE_BLOCKS);
        long added = StorageAccount.liveBytes(storage, prefixes, StorageAccount.PRECISE_BLOCKS);
        if (added > 0 && stored + added > limits.get(Limit.STORED_BYTES)) {
          throw exceeded(limits, stored, added);
        }
      }
    });
  }

  /// Runs the copy of a database if there is room for it, and reserves that room meanwhile. The
  /// tables keep their owners, but all of them must also fit into the limit of the role that makes
  /// the copy. Blocks.
  ///
  /// @param creator the id of that role
  /// @throws SqlError 53400
  public void withRoomForCopy(
      CatalogSnapshot whole, int template, DatabaseDescriptor created, int creator, Runnable copy) {
    Map<Quota, Long> needed = new HashMap<>();
    if (hasLimits(whole)) {
      Map<Integer, Long> byOwner = ofDatabase(whole, template, StorageAccount.PRECISE_BLOCKS);
      long all = byOwner.values().stream().mapToLong(Long::longValue).sum();
      Limits own = Limits.of(created);
      if (all > own.get(Limit.STORED_BYTES)) {
        throw own.exceeded(Limit.STORED_BYTES, "size of stored data")
            .withDetail("The template stores about %d bytes.".formatted(all));
      }
      byOwner.put(creator, all);
      byOwner.forEach((role, bytes) -> {
        Quota quota = quotas.byHolder.get(role);
        if (bytes > 0 && quota != null) {
          needed.put(quota, bytes);
        }
      });
    }
    needed.forEach((quota, bytes) -> quota.account.uncommitted.addAndGet(bytes));
    try {
      needed.forEach((quota, bytes) -> {
        long stored = quota.account.exact();
        if (stored + quota.account.uncommitted.get() > quota.bytesMax()) {
          throw quota.exceeded(stored, bytes);
        }
      });
      copy.run();
    } finally {
      needed.forEach((quota, bytes) -> {
        quota.account.invalidate();
        quota.account.uncommitted.addAndGet(-bytes);
      });
    }
  }

  /// Returns the sizes of all databases and owners. They are reused for a time that grows with
  /// their cost. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if a shard is unavailable
  public StoredBytes totals(CatalogSnapshot catalog) {
    synchronized (totalsLock) {
      long startNanos = clock.monotonicNanos();
      if (totals == null || startNanos - totalsUntilNanos >= 0) {
        CatalogSnapshot whole = catalog.whole();
        Map<Integer, Long> byDatabase = new HashMap<>();
        Map<Integer, Long> byOwner = new HashMap<>();
        int blocks =
            Math.clamp(
                TOTALS_BLOCKS / whole.databases().size(),
                StorageAccount.ROUGH_BLOCKS,
                StorageAccount.PRECISE_BLOCKS);
        for (DatabaseDescriptor database : whole.databases()) {
          ofDatabase(whole, database.id(), blocks)
              .forEach((owner, bytes) -> {
                byDatabase.merge(database.id(), bytes, Long::sum);
                byOwner.merge(owner, bytes, Long::sum);
              });
        }
        for (RoleDescriptor role : whole.roles()) {
          if (Limits.of(role).has(Limit.STORED_BYTES)) {
            List<byte[]> keys = KeyQuotas.prefixesOf(whole, role.id());
            byOwner.merge(role.id(), StorageAccount.liveBytes(storage, keys, blocks), Long::sum);
          }
        }
        totals = new StoredBytes(byDatabase, byOwner);
        long now = clock.monotonicNanos();
        totalsUntilNanos = now + Math.max(REUSE_NANOS_MIN, REUSE_FACTOR * (now - startNanos));
      }
      return totals;
    }
  }

  /// Returns the bytes in a database by owner. A database's tables are mostly on one shard, so this
  /// mostly costs one request for each owner.
  private Map<Integer, Long> ofDatabase(CatalogSnapshot whole, int database, int blocks) {
    Map<Integer, List<byte[]>> prefixes = new HashMap<>();
    for (Descriptor object : ObjectCounts.objectsOf(whole, database)) {
      int owner = whole.owner(object.id()).id();
      for (StoredRange range : StoredRange.of(object)) {
        prefixes.computeIfAbsent(owner, _ -> new ArrayList<>()).add(range.prefix());
      }
    }
    Map<Integer, Long> byOwner = new HashMap<>();
    prefixes.forEach(
        (owner, own) -> byOwner.put(owner, StorageAccount.liveBytes(storage, own, blocks)));
    return byOwner;
  }
}
