package io.halcyon.sql.memory;

import io.halcyon.core.tenant.FairShare;
import io.halcyon.core.tenant.PoolShare;
import io.halcyon.core.tenant.Tenant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Chooses the statements to cancel so that one that cannot spill gets memory. Each is the largest
/// statement of the heaviest role of the heaviest database. Works on a copy of the sizes, and is
/// used once.
final class MemoryVictims {
  private final Holder requester;
  private final List<Holder> candidates = new ArrayList<>();
  private final Map<Integer, Long> ofDatabase = new HashMap<>();
  private final Map<Tenant, Long> ofRole = new HashMap<>();
  private final long capacity;
  private long free;

  private record Holder(MemoryBudget statement, Tenant tenant, long bytes) {}

  /// @param count the bytes that `wanting` asks for
  MemoryVictims(Collection<MemoryBudget> holders, MemoryBudget wanting, long count) {
    capacity = wanting.rows().pool().bytesMax();
    free = capacity - wanting.rows().pool().bytes();
    requester = read(wanting, count);
    List<Holder> others =
        holders.stream().filter(each -> !each.equals(wanting)).map(each -> read(each, 0)).toList();
    add(requester.tenant(), count);
    for (Holder other : others) {
      if (other.statement().revoked()) {
        add(other.tenant(), -other.bytes());
      } else if (other.bytes() > 0) {
        candidates.add(other);
      }
    }
  }

  /// Returns the statements after whose end the request is granted; null if the requester is the
  /// one to fail.
  @Nullable List<MemoryBudget> choose() {
    Comparator<Holder> weight =
        Comparator.comparingLong(this::heldByDatabase)
            .thenComparingLong(this::heldByRole)
            .thenComparingLong(Holder::bytes);
    List<MemoryBudget> victims = new ArrayList<>();
    while (!isGranted()) {
      Holder heaviest = candidates.stream().max(weight).orElse(requester);
      if (weight.compare(heaviest, requester) <= 0) {
        return null;
      }
      candidates.remove(heaviest);
      add(heaviest.tenant(), -heaviest.bytes());
      victims.add(heaviest.statement());
    }
    return victims;
  }

  private boolean isGranted() {
    return requester.tenant().equals(Tenant.SYSTEM)
        ? free >= 0
        : FairShare.admits(capacity, free, heldByDatabase(requester), heldByRole(requester), false);
  }

  private Holder read(MemoryBudget statement, long more) {
    PoolShare share = statement.rows();
    ofDatabase.putIfAbsent(share.tenant().database(), share.heldByDatabase());
    ofRole.putIfAbsent(share.tenant(), share.heldByTenant());
    return new Holder(statement, share.tenant(), statement.held() + more);
  }

  private void add(Tenant tenant, long bytes) {
    free -= bytes;
    ofDatabase.merge(tenant.database(), bytes, Long::sum);
    ofRole.merge(tenant, bytes, Long::sum);
  }

  private long heldByDatabase(Holder holder) {
    return ofDatabase.getOrDefault(holder.tenant().database(), 0L);
  }

  private long heldByRole(Holder holder) {
    return ofRole.getOrDefault(holder.tenant(), 0L);
  }
}
