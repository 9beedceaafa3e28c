package io.halcyon.sql.engine.catalog;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Reads the catalog, and keeps the newest version that this process has read, so that a later read
/// fetches only the changes. Thread-safe.
public final class CatalogCache {
  private static final Duration TURN_MAX = Duration.ofMinutes(1);

  private final Storage storage;
  private final ReentrantLock loading = new ReentrantLock(true);
  // Guarded by `loading`.
  private WeakReference<@Nullable LayoutCache> lastLoaded = new WeakReference<>(null);
  private volatile long firstAfterMigration;
  private volatile LayoutCache newest =
      new LayoutCache(
          new CatalogSnapshot(0, List.of()),
          SessionContext.FOR_TEXTS,
          () -> this.firstAfterMigration);

  public CatalogCache(Storage storage) {
    this.storage = storage;
  }

  /// Returns the whole current catalog. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if it cannot be read
  public CatalogSnapshot current() {
    return storage.readSnapshot(this::snapshot);
  }

  /// Keeps reads of the past from using the indexes that a migration has invalidated.
  ///
  /// @param version the first catalog version in which they are invalid
  public void onMigrated(long version) {
    firstAfterMigration = version;
  }

  /// Returns the newest catalog that this process has read, without blocking.
  public CatalogSnapshot cached() {
    return newest.snapshot();
  }

  /// Returns a timestamp at which all previously acknowledged writes are visible. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if the catalog cannot be read
  public long now() {
    return storage.readSnapshot(transaction -> {
      var _ = CatalogStore.version(transaction);
      return transaction.readTimestamp();
    });
  }

  /// Returns the tables as of a timestamp. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if the catalog cannot be read; with
  ///   `OutOfRange` if that version was garbage collected
  public ChangefeedSchema schemaAt(long timestamp) {
    return new ChangefeedSchema(layoutsAt(timestamp));
  }

  /// Like {@link #schemaAt(long)}, for a feed that may be far behind: reads only the changes since
  /// its previous schema.
  public ChangefeedSchema schemaAt(long timestamp, ChangefeedSchema previous) {
    return new ChangefeedSchema(
        storage.readSnapshotAt(
            timestamp,
            transaction -> {
              LayoutCache shared = newest;
              boolean behind = CatalogStore.peekVersion(transaction) < shared.snapshot().version();
              return layouts(transaction, behind ? previous.layouts() : shared);
            }));
  }

  /// Returns the catalog that a transaction sees.
  public CatalogSnapshot snapshot(StorageReads transaction) {
    return layouts(transaction).snapshot();
  }

  /// Returns the catalog that a transaction sees, without adding to its validated reads.
  public LayoutCache layoutsUnvalidated(StorageReads transaction) {
    LayoutCache known = newest;
    if (known.snapshot().version() == CatalogStore.peekVersion(transaction)) {
      return known;
    }
    return layoutsAt(transaction.readTimestamp());
  }

  private LayoutCache layoutsAt(long timestamp) {
    return storage.readSnapshotAt(timestamp, this::layouts);
  }

  public LayoutCache layouts(StorageReads transaction) {
    return layouts(transaction, newest);
  }

  private LayoutCache layouts(StorageReads transaction, LayoutCache known) {
    CatalogSnapshot seen = CatalogStore.refreshed(storage, transaction, known.snapshot());
    return seen == null ? loadWhole(transaction) : adopt(known, seen);
  }

  /// Sessions take turns and share the result, because a copy for each would exhaust the heap.
  private LayoutCache loadWhole(StorageReads transaction) {
    awaitTurn();
    try {
      LayoutCache last = lastLoaded.get();
      if (last != null && last.snapshot().version() == CatalogStore.peekVersion(transaction)) {
        return last;
      }
      LayoutCache known = newest;
      LayoutCache loaded = adopt(known, CatalogStore.load(storage, transaction, known.snapshot()));
      lastLoaded = new WeakReference<>(loaded);
      return loaded;
    } finally {
      loading.unlock();
    }
  }

  private void awaitTurn() {
    try {
      if (loading.tryLock(TURN_MAX.toNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    throw new HalcyonException(new Failure.Unavailable("the router is still reading the catalog"));
  }

  private LayoutCache adopt(LayoutCache known, CatalogSnapshot seen) {
    long version = seen.version();
    if (known.snapshot().version() == version) {
      return known;
    }
    LayoutCache loaded = known.updatedTo(seen);
    if (version > newest.snapshot().version()) {
      newest = loaded;
    }
    return loaded;
  }
}
