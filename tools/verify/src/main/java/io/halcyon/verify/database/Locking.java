package io.halcyon.verify.database;

import java.util.Optional;
import java.util.OptionalLong;

/// Locks on leases that are never renewed. Every method may throw as those of [Session] do.
public interface Locking {
  /// A lock that was acquired.
  record Grant(String lock, long lease, long token) {}

  /// Acquires a lock on a new, short lease; empty if another lease holds it.
  Optional<Grant> tryLock(String lock);

  /// Revokes the lease of a grant.
  void revoke(Grant grant);

  /// Adds one to the counter that a lock guards, conditioned on the grant's token.
  ///
  /// @return the new value; empty if the token was refused
  OptionalLong increment(Grant grant);
}
