package io.halcyon.txn.record;

import io.halcyon.core.id.RequestId;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Identifies one coordinator's transaction across all its attempts. Locks and timestamp cache
/// entries belong to an owner.
///
/// Two routers that try the same request are different owners. If they shared locks, each could
/// overtake the transactions that wait for the other.
///
/// Owners are ordered by the age of their request, oldest first. Among the owners of one request
/// the order is arbitrary, but the same everywhere.
public record Owner(RequestId request, long coordinator) implements Comparable<Owner> {
  private static final Comparator<Owner> BY_AGE =
      Comparator.<Owner>comparingLong(owner -> owner.request.createdMillis())
          .thenComparingLong(owner -> owner.request.session())
          .thenComparingLong(owner -> owner.request.sequence())
          .thenComparingLong(owner -> owner.coordinator);

  // Written out for the same reason as those of `RequestId`.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Owner owner
        && coordinator == owner.coordinator
        && request.equals(owner.request);
  }

  @Override
  public int hashCode() {
    return 31 * request.hashCode() + Long.hashCode(coordinator);
  }

  @Override
  public int compareTo(Owner other) {
    return BY_AGE.compare(this, other);
  }
}
