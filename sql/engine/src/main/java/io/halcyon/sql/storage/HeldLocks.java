package io.halcyon.sql.storage;

import java.util.List;
import java.util.function.LongSupplier;

/// Describes and strengthens the row locks that a transaction holds, in all tables.
public interface HeldLocks {
  /// Sets the timeout for lock waits.
  ///
  /// @param millis called before each lock and before the commit; 0 for the router's own timeout
  void lockTimeout(LongSupplier millis);

  /// Upgrades the transaction's `NO_KEY_UPDATE` locks on these keys to `UPDATE`, waiting if
  /// necessary.
  void upgradeLocks(List<byte[]> keys);

  /// Makes other transactions that insert these unique keys wait, because this one has deleted
  /// them. It does not wait itself, and the commit does not depend on it.
  void lockRemoved(List<byte[]> keys);

  /// Returns whether the last request for locks was one of {@link RowLocks#lock} with `NOWAIT` or
  /// `SKIP`.
  boolean refusesToWait();

  /// Returns how many keys the transaction has locked.
  int lockCount();

  /// Returns whether a conflict has taken the transaction's locks from it, as a deadlock or a
  /// failover does.
  boolean hasLostLocks();
}
