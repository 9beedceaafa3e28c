package io.halcyon.sql.aggregate;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `regr_…`, `corr` and `covar_…` of pairs of floats, in one pass (PostgreSQL manual, 9.21).
final class Regression implements Accumulator {
  /// The statistic to return.
  enum Result {
    COUNT,
    SXX,
    SYY,
    SXY,
    AVERAGE_X,
    AVERAGE_Y,
    R2,
    SLOPE,
    INTERCEPT,
    CORRELATION,
    COVARIANCE_POPULATION,
    COVARIANCE_SAMPLE
  }

  private final Result wanted;
  private final RunningSum xs = new RunningSum();
  private final RunningSum ys = new RunningSum();

  // The sums of the squares and of the products of the deviations from the means.
  private double squaresX;
  private double squaresY;
  private double products;

  Regression(Result wanted) {
    this.wanted = wanted;
  }

  /// @param arguments first Y, then X
  @Override
  public void add(@Nullable Object[] arguments) {
    if (arguments[0] instanceof Double y && arguments[1] instanceof Double x) {
      double deviationX = xs.add(x);
      double deviationY = ys.add(y);
      double weight = 1 / xs.divisor();
      squaresX = RunningSum.checked(squaresX + deviationX * deviationX * weight);
      squaresY = RunningSum.checked(squaresY + deviationY * deviationY * weight);
      products = RunningSum.checked(products + deviationX * deviationY * weight);
    }
  }

  @Override
  public @Nullable Object[] partial() {
    return new @Nullable Object[] {xs.count(), xs.sum(), squaresX, ys.sum(), squaresY, products};
  }

  @Override
  public void absorb(@Nullable Object[] partial) {
    double[] other = new double[6];
    for (int i = 0; i < other.length; i++) {
      other[i] = (Double) Objects.requireNonNull(partial[i]);
    }
    double weight = xs.count() * other[0] / Math.max(1, xs.count() + other[0]);
    double distanceX = xs.merge(other[0], other[1]);
    double distanceY = ys.merge(other[0], other[3]);
    squaresX += other[2] + weight * distanceX * distanceX;
    squaresY += other[4] + weight * distanceY * distanceY;
    products += other[5] + weight * distanceX * distanceY;
  }

  @Override
  public @Nullable Object result() {
    double n = xs.count();
    if (wanted == Result.COUNT) {
      return (long) n;
    }
    boolean undefined = n < 1 || (wanted == Result.COVARIANCE_SAMPLE && n < 2) || isFlat();
    if (undefined) {
      return null;
    }
    return switch (wanted) {
      case COUNT -> (long) n;
      case SXX -> squaresX;
      case SYY -> squaresY;
      case SXY -> products;
      case AVERAGE_X -> xs.mean();
      case AVERAGE_Y -> ys.mean();
      case R2 -> squaresY == 0 ? 1.0 : products * products / (squaresX * squaresY);
      case SLOPE -> products / squaresX;
      case INTERCEPT -> (ys.sum() - xs.sum() * products / squaresX) / n;
      case CORRELATION -> products / Math.sqrt(squaresX * squaresY);
      case COVARIANCE_POPULATION -> products / n;
      case COVARIANCE_SAMPLE -> products / (n - 1);
    };
  }

  private boolean isFlat() {
    return switch (wanted) {
      case R2, SLOPE, INTERCEPT -> squaresX == 0;
      case CORRELATION -> squaresX == 0 || squaresY == 0;
      default -> false;
    };
  }
}
