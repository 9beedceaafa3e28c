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

  // The latest values, while they have one scale and their sum is compact. They are added without
  // allocating, and are not in `sum` yet.
  private long digits;
  private int scale;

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
      if (!value.isCompact()) {
        sum = NumericArithmetic.addUnchecked(sum, value);
        return;
      }
      long more = digits + value.unscaled();
      boolean overflows = ((digits ^ more) & (value.unscaled() ^ more)) < 0;
      if (value.scale() == scale && !overflows) {
        digits = more;
      } else {
        sum = total();
        digits = value.unscaled();
        scale = value.scale();
      }
    }
  }

  private Numeric total() {
    return digits == 0 && scale == 0
        ? sum
        : NumericArithmetic.addUnchecked(sum, Numeric.of(digits, scale));
  }

  @Override
  public @Nullable Object[] partial() {
    return new @Nullable Object[] {count, total()};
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
        ? NumericArithmetic.divide(total(), Numeric.of(count))
        : NumericArithmetic.checked(total());
  }
}
