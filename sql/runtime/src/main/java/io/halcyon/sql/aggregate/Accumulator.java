package io.halcyon.sql.aggregate;

import io.halcyon.sql.value.Vector;
import org.jspecify.annotations.Nullable;

/// The state of one aggregate over one group. Not thread-safe.
///
/// A partial state is a row of plain SQL values whose types depend only on the aggregate, so it can
/// be serialized. Another accumulator of the same aggregate can `absorb` the result of `partial`.
public interface Accumulator {
  /// Accumulates one row.
  void add(@Nullable Object[] arguments);

  /// Accumulates all rows of the argument vectors.
  default void addAll(Vector[] arguments, int rows) {
    for (int row = 0; row < rows; row++) {
      @Nullable Object[] values = new @Nullable Object[arguments.length];
      for (int i = 0; i < values.length; i++) {
        values[i] = arguments[i].get(row);
      }
      add(values);
    }
  }

  /// Accumulates the rows at the first `count` indexes of `rows`.
  default void addSome(Vector[] arguments, int[] rows, int count) {
    Vector[] selected = new Vector[arguments.length];
    for (int i = 0; i < selected.length; i++) {
      selected[i] = arguments[i].select(rows, count);
    }
    addAll(selected, count);
  }

  /// Returns the approximate bytes of input values that the state retains; 0 if it has a fixed
  /// size.
  default long keptBytes() {
    return 0;
  }

  /// Returns the partial state as serializable values.
  @Nullable Object[] partial();

  /// Merges another partial state, whose rows count as following this state's rows.
  void absorb(@Nullable Object[] partial);

  /// Returns the aggregate's value; null for NULL.
  @Nullable Object result();
}
