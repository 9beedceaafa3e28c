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

/// The rows that a subquery had for rows around it, by the columns of these that it looks at. Owned
/// by one statement, on its thread.
final class RememberedAnswers {
  private static final long BYTES_MAX = 4 << 20;

  /// Of the statement's memory: what only saves time must not make it fail.
  private static final int PART = 16;

  private final int[] columns;
  private final boolean repeatable;
  private final Map<List<@Nullable Object>, Answer> answers = new HashMap<>();
  // The rows further out that the answers are for.
  private @Nullable List<@Nullable Object[]> around;
  private long bytes;

  RememberedAnswers(BoundQuery query) {
    this.columns = OuterReferences.columns(query).stream().toArray();
    this.repeatable = Repeatable.is(query);
  }

  /// Returns the rows for a row, which are read if they are not known.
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

  /// Returns the values that are looked at; null if some could be equal and yet look different, as
  /// 1.0 and 1.00 do.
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
