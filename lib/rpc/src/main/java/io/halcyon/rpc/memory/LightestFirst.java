package io.halcyon.rpc.memory;

import io.halcyon.core.tenant.Tenant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/// Orders the new requests that wait for a {@link MessageMemoryPool}. Called under its lock.
final class LightestFirst {
  private LightestFirst() {}

  /// Returns the earliest waiter of the database, and then the role, that holds the least.
  ///
  /// @param waiting in the order of arrival; not empty
  static MessageReservation of(
      Collection<MessageReservation> waiting, Collection<MessageReservation> holders) {
    MessageReservation first = waiting.iterator().next();
    if (waiting.stream().allMatch(each -> each.tenant.equals(first.tenant))) {
      return first;
    }
    Map<Integer, Long> ofDatabase = new HashMap<>();
    Map<Tenant, Long> ofRole = new HashMap<>();
    for (MessageReservation holder : holders) {
      ofDatabase.merge(holder.tenant.database(), holder.held, Long::sum);
      ofRole.merge(holder.tenant, holder.held, Long::sum);
    }
    Comparator<MessageReservation> weight =
        Comparator.<MessageReservation>comparingLong(
                each -> ofDatabase.getOrDefault(each.tenant.database(), 0L))
            .thenComparingLong(each -> ofRole.getOrDefault(each.tenant, 0L));
    MessageReservation lightest = first;
    for (MessageReservation each : waiting) {
      lightest = weight.compare(each, lightest) < 0 ? each : lightest;
    }
    return lightest;
  }
}
