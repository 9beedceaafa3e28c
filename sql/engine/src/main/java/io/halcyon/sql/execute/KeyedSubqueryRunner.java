package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.execute.join.JoinCandidateSearch;
import io.halcyon.sql.execute.join.JoinSpec;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.plan.physical.BatchedSubquery;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Evaluates a subquery that is correlated by equalities. It reads the rows for the new keys of
/// each outer batch, or for all keys once that is cheaper. Serves one statement, on its thread.

final class KeyedSubqueryRunner implements BatchedSubqueryRunner.Strategy {
  /// A first batch with at most this many keys is usually the only one, so it never triggers a read
  /// of all keys.
  private static final int FEW_KEYS = 100;

  /// An estimate of the outer rows is believed once this part of the break-even keys has arrived,
  /// which bounds the loss if the consumer stops early.
  private static final double PROOF = 0.125;

  private final Executor executor;
  private final double expectedOuterRows;
  private final BatchedSubquery.ByKeys plan;
  private final List<SqlType> types;
  private final OperatorMemory memory;
  private final Map<GroupKey, List<@Nullable Object[]>> results = new HashMap<>();
  private @Nullable List<@Nullable Object[]> unmatched;
  private long outerRows;
  private long keysRequested;
  // Whether the results for all keys are cached, so that a missing key has no rows.
  private boolean hasAllKeys;
  private boolean tooLarge;

  KeyedSubqueryRunner(
      Executor executor,
      BatchedSubquery.ByKeys plan,
      double expectedOuterRows,
      OperatorMemory memory) {
    this.expectedOuterRows = expectedOuterRows;
    this.executor = executor;
    this.plan = plan;
    this.types = Lists.map(plan.keys(), BoundExpression::type);
    this.memory = memory;
  }

  @Override
  public @Nullable IntFunction<List<@Nullable Object[]>> rows(
      Batch outer, EvaluationContext context) {
    List<Vector> values =
        Lists.map(plan.keys(), key -> JoinCandidateSearch.evaluate(key, outer, context));
    @Nullable GroupKey[] keys = new @Nullable GroupKey[outer.size()];
    Map<GroupKey, Integer> wanted = new HashMap<>();
    for (int row = 0; row < keys.length; row++) {
      GroupKey key = JoinSpec.key(types, values, row);
      keys[row] = key;
      if (key != null) {
        wanted.putIfAbsent(key, row);
      }
    }
    outerRows += outer.size();
    if (!hasAllKeys && !read(wanted, outer, context)) {
      return null;
    }
    // Collected now, because another reader of the same query may evict the cached results.
    List<List<@Nullable Object[]>> taken = new ArrayList<>(keys.length);
    for (GroupKey key : keys) {
      taken.add(key == null ? List.of() : results.getOrDefault(key, List.of()));
    }
    return row ->
        taken.get(row).isEmpty() ? unmatched(context) : plan.bounds().skip(taken.get(row));
  }

  private List<@Nullable Object[]> unmatched(EvaluationContext context) {
    List<@Nullable Object[]> rows = unmatched;
    if (rows == null) {
      rows = new ArrayList<>();
      PhysicalPlan empty = plan.unmatched();
      if (empty != null) {
        Batch only = BatchSources.readAsOneBatch(executor.open(empty, context), empty.columns());
        for (int row = 0; row < only.size(); row++) {
          rows.add(only.row(row));
        }
      }
      unmatched = rows;
    }
    return rows;
  }

  /// Reads the results that are not cached, and returns whether they fit in memory.
  ///
  /// @param wanted for each key, an outer row that has it
  private boolean read(Map<GroupKey, Integer> wanted, Batch outer, EvaluationContext context) {
    Map<GroupKey, Integer> missing = new HashMap<>(wanted);
    missing.keySet().removeAll(results.keySet());
    if (missing.isEmpty()) {
      return true;
    }
    boolean few = keysRequested == 0 && missing.size() <= FEW_KEYS;
    keysRequested += missing.size();
    if (!tooLarge && !few && isCheaperForAllKeys()) {
      evictAll();
      hasAllKeys = readAndCache(plan.whole(), null, context);
      if (hasAllKeys) {
        return true;
      }
      tooLarge = true;
    }
    if (tooLarge) {
      evictAll();
      missing = wanted;
    }
    Batch requesting =
        outer.select(
            missing.values().stream().mapToInt(Integer::intValue).toArray(), missing.size());
    boolean fits =
        readAndCache(
            plan.restricted(),
            missing.keySet(),
            RuntimeValues.bind(plan.bindings(), List.of(requesting), context));
    missing.keySet().forEach(key -> results.putIfAbsent(key, List.of()));
    return fits;
  }

  private boolean isCheaperForAllKeys() {
    double keysToCome = (expectedOuterRows - outerRows) * keysRequested / outerRows;
    return keysRequested > (keysToCome > plan.keysMax() ? PROOF : 1) * plan.keysMax();
  }

  /// Runs a query and caches its rows by key.
  ///
  /// @param only the keys to cache; null for all
  /// @return whether the rows fit in memory
  private boolean readAndCache(
      PhysicalPlan query, @Nullable Set<GroupKey> only, EvaluationContext context) {
    int width = query.columns().size() - types.size();
    try (BatchSource source = executor.open(query, context)) {
      for (Batch batch = source.next(); batch != null; batch = source.next()) {
        List<Vector> keys = batch.columns().subList(width, batch.columns().size());
        for (int row = 0; row < batch.size(); row++) {
          GroupKey key = JoinSpec.key(types, keys, row);
          if (key == null || (only != null && !only.contains(key))) {
            continue;
          }
          List<@Nullable Object[]> rows = results.computeIfAbsent(key, _ -> new ArrayList<>());
          if (rows.size() >= plan.bounds().end()) {
            continue;
          }
          @Nullable Object[] values = Arrays.copyOf(batch.row(row), width);
          if (!memory.offer(values, BatchedSubqueryRunner.ENTRY_BYTES)) {
            return false;
          }
          rows.add(values);
        }
      }
    }
    return true;
  }

  private void evictAll() {
    results.clear();
    memory.release();
  }
}
