package io.halcyon.txn.record;

import io.halcyon.core.id.RequestId;
import java.util.Comparator;

/// Identifies one *attempt* of a transaction.
///
/// The client knows the request id and reuses it in retries. At most one attempt of a request ever
/// commits (T3). Each attempt (a restart by the router, or another router's try of the same
/// request) has its own id, so that a message for one attempt never applies to another.
///
/// Ids are ordered by the age of their request, so a restart does not make a transaction a more
/// likely deadlock victim.
///
/// @param coordinator a random number that the router draws for each try of the request
/// @param attempt the number of restarts within that try
public record TxnId(RequestId request, long coordinator, int attempt) implements Comparable<TxnId> {
  private static final Comparator<TxnId> BY_AGE =
      Comparator.comparing(TxnId::owner).thenComparingInt(TxnId::attempt);

  public Owner owner() {
    return new Owner(request, coordinator);
  }

  @Override
  public int compareTo(TxnId other) {
    return BY_AGE.compare(this, other);
  }

  @Override
  public String toString() {
    return Long.toHexString(request.session())
        + "-"
        + request.sequence()
        + "/"
        + Long.toHexString(coordinator)
        + "."
        + attempt;
  }
}
