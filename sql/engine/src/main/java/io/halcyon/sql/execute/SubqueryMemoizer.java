package io.halcyon.sql.execute;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Subplans.SubqueryResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Memoizes the results of a correlated subquery, keyed by the outer columns that it references.
/// Owned by one statement, on its thread.
final class SubqueryMemoizer {
  private static final long BYTES_MAX = 4 << 20;

  /// The cache uses at most the statement's memory divided by this, because an optimization must
  /// not make the statement fail.
  private static final int MEMORY_DIVISOR = 16;

  private final int[] columns;
  private final boolean repeatable;
  private final Map<List<@Nullable Object>, SubqueryResult> cache = new HashMap<>();
  // The rows of the queries further out, for which the cached results are valid.
  private @Nullable List<@Nullable Object[]> outerRows;
  private long bytes;

  SubqueryMemoizer(BoundQuery query) {
    this.columns = OuterReferences.columns(query).stream().toArray();
    this.repeatable = DeterminismAnalyzer.isDeterministic(query);
  }

  /// Returns the result for an outer row, and runs the subquery on a cache miss.
  List<@Nullable Object[]> rows(
      @Nullable Object[] row, EvaluationContext context, Supplier<SubqueryResult> read) {
    List<@Nullable Object> key = repeatable ? key(row, columns) : null;
    if (key == null) {
      return read.get().releaseAndGetRows();
    }
    if (!context.outerRows().equals(outerRows)) {
      cache.values().forEach(SubqueryResult::releaseAndGetRows);
      cache.clear();
      bytes = 0;
      outerRows = context.outerRows();
    }
    SubqueryResult cached = cache.get(key);
    if (cached != null) {
      return cached.rows();
    }
    SubqueryResult result = read.get();
    if (bytes + result.bytes() > Math.min(BYTES_MAX, result.budget().bytesMax() / MEMORY_DIVISOR)) {
      return result.releaseAndGetRows();
    }
    bytes += result.bytes();
    cache.put(key, result);
    return result.rows();
  }

  /// Returns the cache key of an outer row. Returns null if a value has a type whose equal values
  /// can be distinguishable, such as 1.0 and 1.00.
  static @Nullable List<@Nullable Object> key(@Nullable Object[] row, int[] columns) {
    List<@Nullable Object> key = new ArrayList<>(columns.length);
    for (int column : columns) {
      Object value = row[column];
      switch (value) {
        case null -> key.add(null);
        case Integer _, Long _, Double _, Boolean _, String _, UUID _ -> key.add(value);
        default -> {
          return null;
        }
      }
    }
    return key;
  }
}
