package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.plan.logical.Environment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Caches the plans of one prepared statement and its subqueries, each with its planning
/// assumptions. Thread-safe.

public final class PlanCache {
  private static final int PLANS_MAX = 32;
  private static final int ASSUMPTION_BYTES = 96;

  private final @Nullable BoundQuery statement;
  private final Map<Key, Entry> entries = new ConcurrentHashMap<>(2);
  private volatile @Nullable LongPredicate memory;

  /// The purpose for which a query is planned.
  enum Use {
    ROWS,
    EXISTENCE,
    BATCHED_ROWS,
    BATCHED_EXISTENCE
  }

  /// A cache key, which compares the query by identity.
  record Key(BoundQuery query, Use use) {
    @Override
    @SuppressWarnings("ReferenceEquality") // comparing trees would take as long as planning
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key && key.query == query && key.use == use;
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(query) + use.hashCode();
    }
  }

  private record Entry(Optional<?> plan, List<Predicate<Environment>> assumptions, long bytes) {}

  /// @param statement the query that the statement runs each time; null if it has none
  public PlanCache(@Nullable BoundQuery statement) {
    this.statement = statement;
  }

  @SuppressWarnings(
      "ReferenceEquality") // queries built for a single execution may be structurally equal
  boolean isFor(BoundQuery query) {
    return query == statement;
  }

  /// Copies the cached plan to `into` if its assumptions still hold. Returns whether it did.
  boolean find(Key key, Environment now, Map<Key, Optional<?>> into) {
    Entry entry = entries.get(key);
    if (entry == null || Lists.any(entry.assumptions, assumption -> !assumption.test(now))) {
      return false;
    }
    into.put(key, entry.plan);
    return true;
  }

  void put(Key key, Optional<?> plan, List<Predicate<Environment>> assumptions) {
    if (entries.size() >= PLANS_MAX) {
      entries.clear();
    }
    LongPredicate account = memory;
    long bytes =
        account == null
            ? 0
            : plan.map(new PlanFootprint()::of).orElse(0L)
                + (long) ASSUMPTION_BYTES * assumptions.size();
    entries.put(key, new Entry(plan, assumptions, bytes));
    if (account != null && !account.test(entries.values().stream().mapToLong(Entry::bytes).sum())) {
      entries.remove(key);
    }
  }

  /// Clears the cache, and from now on caches only plans that fit the memory budget.
  ///
  /// @param account receives the total size of all plans in bytes, and returns whether they may
  ///   stay cached
  public void chargeTo(LongPredicate account) {
    entries.clear();
    memory = account;
  }
}
