package io.halcyon.sql.catalog.store;

import java.util.List;

/// The services of a session that has access to the cluster's advisory locks.
public interface AdvisoryLockListing {
  /// Returns the locks that are held now, in all databases.
  List<AdvisoryLockStore.Granted> advisoryLocks();
}
