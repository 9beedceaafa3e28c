package io.halcyon.sql.catalog.store;

import java.util.List;
import java.util.function.Predicate;

/// The services of a session that has access to the cluster's advisory locks.
public interface AdvisoryLockListing {
  /// Returns the currently held locks that match a filter, in all databases.
  List<AdvisoryLockStore.Granted> advisoryLocks(Predicate<AdvisoryLockStore.Granted> wanted);
}
