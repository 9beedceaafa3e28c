package io.halcyon.sql.aggregate;

import io.halcyon.sql.numeric.NumericArithmetic;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.Vector;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `sum` and `avg` of `numeric`.
final class NumericSum implements Accumulator {
  private final boolean average;
  private long count;
  private Numeric sum = Numeric.ZERO;

  NumericSum(boolean average) {
    this.average = average;
  }

  @Override
  public void add(@Nullable Object[] arguments) {
    include(arguments[0]);
  }

  @Override
  public void addAll(Vector[] arguments, int rows) {
    for (int row = 0; row < rows; row++) {
      include(arguments[0].get(row));
    }
  }

  @Override
  public void addSome(Vector[] arguments, int[] rows, int chosen) {
    for (int i = 0; i < chosen; i++) {
      include(arguments[0].get(rows[i]));
    }
  }

  private void include(@Nullable Object argument) {
    if (argument instanceof Numeric value) {
      count++;
      sum = NumericArithmetic.addUnchecked(sum, value);
    }
  }

  @Override
  public @Nullable Object[] partial() {
    return new @Nullable Object[] {count, sum};
  }

  @Override
  public void absorb(@Nullable Object[] partial) {
    count += (Long) Objects.requireNonNull(partial[0]);
    sum = NumericArithmetic.addUnchecked(sum, (Numeric) Objects.requireNonNull(partial[1]));
  }

  @Override
  public @Nullable Object result() {
    if (count == 0) {
      return null;
    }
    return average
        ? NumericArithmetic.divide(sum, Numeric.of(count))
        : NumericArithmetic.checked(sum);
  }
}
