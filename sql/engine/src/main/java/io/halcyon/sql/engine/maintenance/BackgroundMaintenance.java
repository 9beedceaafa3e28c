package io.halcyon.sql.engine.maintenance;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.catalog.store.StorageIdAllocator.UnreferencedStorage;
import io.halcyon.sql.catalog.store.TablespaceRules;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.sequence.Sequences;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.storage.ClusterPlacement;
import io.halcyon.sql.storage.Storage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Periodic background maintenance: garbage collects keys that the catalog no longer references,
/// and auto-analyzes tables with many changes. Every router runs it; concurrent runs are harmless.
/// Thread-safe.
public final class BackgroundMaintenance {
  private static final Logger log = LoggerFactory.getLogger(BackgroundMaintenance.class);
  private static final Duration PAUSE = Duration.ofSeconds(60);

  private final Storage storage;
  private final CatalogCache catalogs;
  private final Sequences sequences;
  private final LocalStatistics counters;
  private final AutoAnalyzer analyzer;
  private final PhysicalClock clock;
  private final AtomicBoolean inProgress = new AtomicBoolean();
  private volatile long dueNanos;

  public BackgroundMaintenance(
      Storage storage,
      CatalogCache catalogs,
      Sequences sequences,
      LocalStatistics counters,
      AutoAnalyzer analyzer,
      PhysicalClock clock) {
    this.storage = storage;
    this.catalogs = catalogs;
    this.sequences = sequences;
    this.counters = counters;
    this.analyzer = analyzer;
    this.clock = clock;
    this.dueNanos = clock.monotonicNanos() + PAUSE.toNanos();
  }

  /// Starts maintenance in the background if it is due. Called whenever SQL is used. Never blocks.
  public void startIfDue() {
    if (clock.monotonicNanos() - dueNanos >= 0 && inProgress.compareAndSet(false, true)) {
      Thread.ofVirtual().name("halcyon-sql-maintenance").start(this::run);
    }
  }

  /// Removes unused keys if SQL has been idle for a while, because a user who drops a table to free
  /// space may run nothing afterwards. Blocks.
  public void removeUnusedIfIdle() {
    long now = clock.monotonicNanos();
    if (now - dueNanos >= PAUSE.toNanos()) {
      // Full maintenance stays due for the next use of SQL.
      dueNanos = now;
      reconcileTablespaces();
      if (StorageIdAllocator.mayHaveUnreferenced(storage)) {
        removeUnused();
      }
    }
  }

  private void run() {
    try {
      counters.prune(this::existingIds);
      pruneSequences();
      reconcileTablespaces();
      removeUnused();
      analyzeChanged();
    } catch (HalcyonException | SqlError e) {
      log.atDebug().addKeyValue("problem", e.getMessage()).log("upkeep is put off");
    } finally {
      dueNanos = clock.monotonicNanos() + PAUSE.toNanos();
      inProgress.set(false);
    }
  }

  /// Forgets the state that this router keeps for sequences that no longer need it.
  ///
  /// @return the number of sequences that are still known
  public int pruneSequences() {
    return sequences.prune(catalogs::current);
  }

  private IntPredicate existingIds() {
    CatalogSnapshot catalog = catalogs.current();
    return id -> catalog.has(id) || !catalog.withPart(id).isEmpty();
  }

  public void reconcileTablespaces() {
    for (ClusterPlacement.Rule rule : storage.placement().rules()) {
      try {
        new TablespaceRules(storage).reconcile(rule, catalogs::snapshot);
      } catch (HalcyonException | SqlError e) {
        log.atWarn()
            .addKeyValue("problem", e.getMessage())
            .log("a placement rule could not be reconciled with its tablespace");
      }
    }
  }

  /// Analyzes the tables that have changed enough to affect plans.
  ///
  /// @return the number of tables analyzed
  public int analyzeChanged() {
    return analyzer.analyzeChanged();
  }

  /// Removes storage that was dropped long enough ago, and shadow storage whose transaction has
  /// ended.
  ///
  /// @return the number of storage ids or indexes removed
  public int removeUnused() {
    List<UnreferencedStorage> found = new ArrayList<>();
    long now =
        storage.readSnapshot(transaction -> {
          found.addAll(StorageIdAllocator.listUnreferenced(transaction));
          return transaction.readTimestamp();
        });
    int removed = 0;
    Set<Integer> unavailable = new HashSet<>();
    for (UnreferencedStorage unused : found) {
      if (unavailable.contains(StoredKey.groupOf(unused.storageId()))) {
        continue;
      }
      boolean gone =
          unused.shadow()
              ? now - unused.at() >= HlcTimestamp.packMillis(StorageIdAllocator.LIFETIME_MILLIS)
                  && tryAbandon(unused)
                  && remove(unused, unavailable)
              : remove(StorageIdAllocator.withDropTimestamp(storage, unused, now), unavailable);
      if (gone) {
        removed++;
      }
    }
    return removed;
  }

  private boolean tryAbandon(UnreferencedStorage shadow) {
    return storage.transact(transaction -> StorageIdAllocator.abandon(transaction, shadow));
  }

  /// @param unavailable collects the placement groups that fail, so that they do not delay the
  ///   others
  private boolean remove(UnreferencedStorage unused, Set<Integer> unavailable) {
    try {
      storage.drop(unused.start(), unused.end(), unused.shadow() ? 0 : unused.at());
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.OutOfRange) {
        return false; // still readable; retry later
      }
      int group = StoredKey.groupOf(unused.storageId());
      if (group == 0) {
        throw e;
      }
      log.atDebug().addKeyValue("problem", e.getMessage()).log("pinned keys were not removed");
      unavailable.add(group);
      return false;
    }
    storage.update(transaction -> StorageIdAllocator.recordRemoved(transaction, unused));
    return true;
  }
}
