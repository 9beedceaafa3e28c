package io.halcyon.sql.catalog.store;

import java.util.List;
import java.util.function.Predicate;

/// The services of a session that has access to the cluster's advisory locks.
public interface AdvisoryLockListing {
  /// Returns the wanted locks that are held now, in all databases.
  List<AdvisoryLockStore.Granted> advisoryLocks(Predicate<AdvisoryLockStore.Granted> wanted);
}
