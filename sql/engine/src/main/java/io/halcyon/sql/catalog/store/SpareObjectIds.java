package io.halcyon.sql.catalog.store;

import io.halcyon.sql.storage.Storage;
import org.jspecify.annotations.Nullable;

/// Passes the ids that a transaction has allocated and not used to the next one of this process, so
/// that a series of DDL statements rarely commits an allocation.
///
/// The ids last only while all changes of the catalog are this process's DDL. Any other may be a
/// restore, whose objects keep their ids. Thread-safe.
public final class SpareObjectIds {
  private final Storage storage;
  // Guarded by this. The ids are unused in the catalog of that version.
  private @Nullable ObjectIds spare;
  private long version;

  public SpareObjectIds(Storage storage) {
    this.storage = storage;
  }

  /// Returns the ids for one transaction, whose edits are based on a catalog version.
  public synchronized ObjectIds take(long base) {
    ObjectIds taken = spare != null && version == base ? spare : new ObjectIds(storage);
    spare = null;
    return taken;
  }

  /// Keeps the ids that a transaction has given up.
  ///
  /// @param base the catalog version that its edits were last based on
  public synchronized void keep(ObjectIds ids, long base) {
    ids.forgetHints();
    spare = ids;
    version = base;
  }

  /// Records that this process's DDL has committed the version after `base`.
  public synchronized void onCommitted(long base) {
    if (version == base) {
      version++;
    }
  }
}
