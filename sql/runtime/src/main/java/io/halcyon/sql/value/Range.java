package io.halcyon.sql.value;

import java.util.List;

/// The values between two cuts. The lower cut is below the upper one, except in {@link #EMPTY}.
/// Integer and date ranges have the canonical form `[lower, upper)`. Immutable.
public record Range(Cut lower, Cut upper) implements Ranges {

  public static final Range EMPTY = new Range(Cut.BELOW_ALL, Cut.BELOW_ALL);

  /// Returns the values between any two cuts.
  public static Range between(Cut lower, Cut upper) {
    return lower.isBelow(upper) ? new Range(lower, upper) : EMPTY;
  }

  @Override
  public List<Range> parts() {
    return isEmpty() ? List.of() : List.of(this);
  }

  @Override
  public Range hull() {
    return this;
  }

  public boolean includesLower() {
    return lower.value() != null && !lower.above();
  }

  public boolean includesUpper() {
    return upper.value() != null && upper.above();
  }

  /// Returns the intersection.
  public Range commonWith(Range other) {
    return between(
        lower.isBelow(other.lower) ? other.lower : lower,
        other.upper.isBelow(upper) ? other.upper : upper);
  }
}
