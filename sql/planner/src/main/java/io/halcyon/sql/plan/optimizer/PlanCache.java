package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.evaluate.ExecutorState;
import io.halcyon.sql.plan.logical.Environment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Caches the plans of one prepared statement and its subqueries, each with its planning
/// assumptions, and the state that their executions share. Owned by the session's thread.
public final class PlanCache {
  /// As in PostgreSQL.
  private static final int CUSTOM_EXECUTIONS = 5;

  private static final int QUERIES_MAX = 32;
  private static final int PLANS_PER_QUERY_MAX = 8;
  private static final int ASSUMPTION_BYTES = 96;

  /// A search for a generic plan costs as much credit as this many custom plans earn, so that a
  /// statement whose values defeat generic plans spends little on them.
  private static final int SEARCH_CREDIT = 100;

  private static final int CREDIT_MAX = PLANS_PER_QUERY_MAX * SEARCH_CREDIT;

  private final @Nullable BoundQuery statement;
  // The plans of each query, the most recently used first.
  private final Map<Key, List<Entry>> entries = new HashMap<>(2);
  private final ExecutorState executorState = new ExecutorState(this::fits);
  private @Nullable LongPredicate memory;
  private @Nullable VolatileCalls statementCalls;
  private long planBytes;
  private int credit = CREDIT_MAX;
  private long genericExecutions;
  private long customExecutions;
  // Without those of earlier bindings.
  private long ownExecutions;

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

  private record Entry(CachedPlan plan, long bytes) {}

  /// @param statement the query that the statement runs each time; null if it has none
  public PlanCache(@Nullable BoundQuery statement) {
    this.statement = statement;
  }

  @SuppressWarnings(
      "ReferenceEquality") // queries built for a single execution may be structurally equal
  boolean isFor(BoundQuery query) {
    return query == statement;
  }

  /// Returns the volatile calls of a query. The statement's own query is searched only once, so
  /// callers must not add to the result.
  public VolatileCalls volatileCalls(BoundQuery query) {
    if (!isFor(query)) {
      return VolatileCalls.in(query);
    }
    if (statementCalls == null) {
      statementCalls = VolatileCalls.in(query);
    }
    return statementCalls;
  }

  public ExecutorState executorState() {
    return executorState;
  }

  /// Returns the column `generic_plans` of `pg_prepared_statements`.
  public long genericExecutions() {
    return genericExecutions;
  }

  /// Returns the column `custom_plans` of `pg_prepared_statements`.
  public long customExecutions() {
    return customExecutions;
  }

  /// Takes over the counts of the statement's previous binding. A statement that is bound again and
  /// again gets no new credit.
  public void continueFrom(PlanCache previous) {
    genericExecutions = previous.genericExecutions;
    customExecutions = previous.customExecutions;
    credit = previous.ownExecutions > CUSTOM_EXECUTIONS ? CREDIT_MAX : previous.credit;
  }

  /// Returns whether the statement has run often enough to get generic plans.
  boolean isEstablished() {
    return genericExecutions + customExecutions >= CUSTOM_EXECUTIONS;
  }

  void countExecution(boolean generic) {
    genericExecutions += generic ? 1 : 0;
    customExecutions += generic ? 0 : 1;
    ownExecutions++;
    executorState.beginExecution();
  }

  /// Corrects the count for an execution that turns out to need a custom plan.
  void recountAsCustom() {
    genericExecutions--;
    customExecutions++;
  }

  /// Returns whether to search for a generic plan after a custom one was needed.
  boolean takeCredit() {
    credit = Math.min(CREDIT_MAX, credit + 1);
    if (credit < SEARCH_CREDIT) {
      return false;
    }
    credit -= SEARCH_CREDIT;
    return true;
  }

  /// Returns a cached plan of a wanted kind whose assumptions hold; null if there is none.
  @Nullable CachedPlan find(Key key, Environment now, Set<CachedPlan.Kind> wanted) {
    List<Entry> plans = entries.getOrDefault(key, List.of());
    for (int i = 0; i < plans.size(); i++) {
      CachedPlan plan = plans.get(i).plan;
      if (wanted.contains(plan.kind()) && plan.holds(now)) {
        if (i > 0) {
          plans.addFirst(plans.remove(i));
        }
        return plan;
      }
    }
    if (!plans.isEmpty() && plans.getLast().plan.isOutdated(now)) {
      remove(plans, each -> each.isOutdated(now));
      credit = CREDIT_MAX;
    }
    return null;
  }

  /// Caches a plan if it is reusable and fits the memory budget. A query keeps one custom plan.
  void put(Key key, CachedPlan plan) {
    if (plan.assumptions() == null) {
      return;
    }
    if (entries.size() >= QUERIES_MAX && !entries.containsKey(key)) {
      entries.clear();
      planBytes = 0;
    }
    List<Entry> plans = entries.computeIfAbsent(key, _ -> new ArrayList<>(2));
    remove(plans, each -> each.kind() == CachedPlan.Kind.CUSTOM);
    if (plans.size() == PLANS_PER_QUERY_MAX) {
      planBytes -= plans.removeLast().bytes;
    }
    long bytes =
        memory == null
            ? 0
            : plan.plan().map(new PlanFootprint()::of).orElse(0L)
                + (long) ASSUMPTION_BYTES * plan.assumptions().size();
    if (fits(executorState.bytes() + bytes)) {
      plans.addFirst(new Entry(plan, bytes));
      planBytes += bytes;
    }
  }

  private void remove(List<Entry> plans, Predicate<CachedPlan> unwanted) {
    for (int i = plans.size() - 1; i >= 0; i--) {
      if (unwanted.test(plans.get(i).plan)) {
        planBytes -= plans.remove(i).bytes;
      }
    }
  }

  /// Reserves memory for the cached plans and `otherBytes`, if there is enough.
  private boolean fits(long otherBytes) {
    return memory == null || memory.test(planBytes + otherBytes);
  }

  /// Clears the cache, and from now on caches only what fits the memory budget.
  ///
  /// @param account receives the total size in bytes, and returns whether that much may stay cached
  public void chargeTo(LongPredicate account) {
    entries.clear();
    planBytes = 0;
    executorState.clear();
    memory = account;
  }
}
