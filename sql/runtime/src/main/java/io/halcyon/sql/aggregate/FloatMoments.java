package io.halcyon.sql.aggregate;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Averages and variances of floats, in one pass.
final class FloatMoments implements Accumulator {
  private final Moment wanted;
  private final RunningSum values = new RunningSum();
  private double squares;

  FloatMoments(Moment wanted) {
    this.wanted = wanted;
  }

  @Override
  public void add(@Nullable Object[] arguments) {
    if (arguments[0] instanceof Double value) {
      double deviation = values.add(value);
      squares = RunningSum.checked(squares + deviation * deviation / values.divisor());
    }
  }

  @Override
  public @Nullable Object[] partial() {
    return new @Nullable Object[] {values.count(), values.sum(), squares};
  }

  @Override
  public void absorb(@Nullable Object[] partial) {
    double otherCount = (Double) Objects.requireNonNull(partial[0]);
    double otherSum = (Double) Objects.requireNonNull(partial[1]);
    double otherSquares = (Double) Objects.requireNonNull(partial[2]);
    double pairs = values.count() * otherCount;
    double distance = values.merge(otherCount, otherSum);
    squares += otherSquares + pairs * distance * distance / Math.max(1, values.count());
  }

  @Override
  public @Nullable Object result() {
    double count = values.count();
    if (count == 0 || (wanted.isSample() && count <= 1)) {
      return null;
    }
    return switch (wanted) {
      case AVERAGE -> values.mean();
      case VARIANCE_POPULATION -> squares / count;
      case VARIANCE_SAMPLE -> squares / (count - 1);
      case DEVIATION_POPULATION -> Math.sqrt(squares / count);
      case DEVIATION_SAMPLE -> Math.sqrt(squares / (count - 1));
    };
  }
}
