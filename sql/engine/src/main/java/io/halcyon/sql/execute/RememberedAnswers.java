package io.halcyon.sql.execute;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.Repeatable;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Subplans.Answer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Memoizes the results of a correlated subquery, keyed by the outer columns that it references.
/// Owned by one statement, on its thread.
final class RememberedAnswers {
  private static final long BYTES_MAX = 4 << 20;

  /// The cache uses at most the statement's memory divided by this, because an optimization must
  /// not make the statement fail.
  private static final int PART = 16;

  private final int[] columns;
  private final boolean repeatable;
  private final Map<List<@Nullable Object>, Answer> answers = new HashMap<>();
  // The rows of the queries further out, for which the cached results are valid.
  private @Nullable List<@Nullable Object[]> around;
  private long bytes;

  RememberedAnswers(BoundQuery query) {
    this.columns = OuterReferences.columns(query).stream().toArray();
    this.repeatable = Repeatable.is(query);
  }

  /// Returns the result for an outer row, and runs the subquery on a cache miss.
  List<@Nullable Object[]> rows(
      @Nullable Object[] row, EvaluationContext context, Supplier<Answer> read) {
    List<@Nullable Object> key = repeatable ? key(row, columns) : null;
    if (key == null) {
      return read.get().released();
    }
    if (!context.outerRows().equals(around)) {
      answers.values().forEach(Answer::released);
      answers.clear();
      bytes = 0;
      around = context.outerRows();
    }
    Answer known = answers.get(key);
    if (known != null) {
      return known.rows();
    }
    Answer answer = read.get();
    if (bytes + answer.bytes() > Math.min(BYTES_MAX, answer.budget().bytesMax() / PART)) {
      return answer.released();
    }
    bytes += answer.bytes();
    answers.put(key, answer);
    return answer.rows();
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
