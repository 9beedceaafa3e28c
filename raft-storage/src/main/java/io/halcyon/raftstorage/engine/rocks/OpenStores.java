package io.halcyon.raftstorage.engine.rocks;

import io.halcyon.core.failure.HalcyonException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The writable stores of a process, each of which has the same {@link StoreShare}.
///
/// A change of a store's options writes a file. The shares are therefore computed for a power of
/// two, and grow again only when a store is opened while a quarter of that number is open.
///
/// Thread-safe.
final class OpenStores {
  private static final Logger log = LoggerFactory.getLogger(OpenStores.class);

  private final RocksSettings settings;
  private final long processFilesMax;
  private final Set<Database> stores = ConcurrentHashMap.newKeySet();

  /// The number of shares; written under this object's lock.
  private volatile int shares = 1;

  OpenStores(RocksSettings settings, long processFilesMax) {
    this.settings = settings;
    this.processFilesMax = processFilesMax;
  }

  StoreShare share() {
    return StoreShare.of(settings, processFilesMax, shares);
  }

  /// Adds a store that has just been opened, and gives all stores their share. May block.
  synchronized void add(Database store) {
    stores.add(store);
    int count = stores.size();
    if (count > shares || count <= shares / 4) {
      shares = Integer.highestOneBit(2 * count - 1);
    }
    StoreShare share = share();
    forEach(each -> each.useShare(share));
  }

  void remove(Database store) {
    stores.remove(store);
  }

  void forEach(Consumer<Database> call) {
    stores.forEach(store -> ifOpen(store, call));
  }

  /// Skips a store that is closed or has failed; its own replica reports that.
  static void ifOpen(Database store, Consumer<Database> call) {
    try {
      store.gate().enter();
      try {
        call.accept(store);
      } finally {
        store.gate().leave();
      }
    } catch (HalcyonException e) {
      log.atDebug().addKeyValue("shard", store.shard()).setCause(e).log("store skipped");
    }
  }
}
