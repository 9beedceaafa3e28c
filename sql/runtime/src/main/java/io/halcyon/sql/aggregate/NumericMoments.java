package io.halcyon.sql.aggregate;

import io.halcyon.sql.kernel.DecimalVariance;
import io.halcyon.sql.numeric.NumericArithmetic;
import io.halcyon.sql.value.Numeric;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Variances of integers and `numeric`, exact up to the last division.
final class NumericMoments implements Accumulator {
  private final Moment wanted;
  private long count;
  private Numeric sum = Numeric.ZERO;
  private Numeric squares = Numeric.ZERO;

  NumericMoments(Moment wanted) {
    this.wanted = wanted;
  }

  @Override
  public void add(@Nullable Object[] arguments) {
    @Nullable Object argument = arguments[0];
    if (argument == null) {
      return;
    }
    Numeric value =
        argument instanceof Numeric numeric ? numeric : Numeric.of(((Number) argument).longValue());
    count++;
    sum = NumericArithmetic.addUnchecked(sum, value);
    squares = NumericArithmetic.addUnchecked(squares, NumericArithmetic.squareUnchecked(value));
  }

  @Override
  public @Nullable Object[] partial() {
    return new @Nullable Object[] {count, sum, squares};
  }

  @Override
  public void absorb(@Nullable Object[] partial) {
    count += (Long) Objects.requireNonNull(partial[0]);
    sum = NumericArithmetic.addUnchecked(sum, (Numeric) Objects.requireNonNull(partial[1]));
    squares = NumericArithmetic.addUnchecked(squares, (Numeric) Objects.requireNonNull(partial[2]));
  }

  @Override
  public @Nullable Object result() {
    if (count == 0 || (wanted.isSample() && count == 1)) {
      return null;
    }
    if (!sum.isFinite()) {
      return Numeric.NAN;
    }
    return DecimalVariance.of(count, sum, squares, wanted.isSample(), wanted.isDeviation());
  }
}
