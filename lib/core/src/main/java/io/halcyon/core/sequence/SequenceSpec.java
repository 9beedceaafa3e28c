package io.halcyon.core.sequence;

import org.jspecify.annotations.Nullable;

/// The definition of a sequence, which determines the values that it returns.
///
/// @param first the first value of a sequence that has no stored state
public record SequenceSpec(long first, long increment, long min, long max, boolean cycle) {
  /// Consecutive values, which never wrap around.
  ///
  /// @param count 0 if the sequence is exhausted
  /// @param after the state once they are taken
  public record Run(long first, long count, SequenceState after) {}

  public SequenceSpec {
    if (increment == 0 || min > max) {
      throw new IllegalArgumentException(
          "not a sequence: from " + min + " to " + max + " by " + increment);
    }
  }

  /// @param stored null if the sequence has not been used
  public SequenceState state(byte @Nullable [] stored) {
    return stored == null ? new SequenceState(first, false) : SequenceState.of(stored);
  }

  /// Returns the next `wanted` values, or fewer if the sequence ends first.
  public Run take(SequenceState state, long wanted) {
    boolean atEnd = state.called() && valuesAfter(state.last()) == 0;
    if (wanted == 0 || (atEnd && !cycle)) {
      return new Run(state.last(), 0, state);
    }
    long next = state.called() ? state.last() + increment : state.last();
    long start = atEnd ? (increment > 0 ? min : max) : next;
    long more = Math.min(valuesAfter(start), wanted - 1);
    return new Run(start, more + 1, new SequenceState(start + more * increment, true));
  }

  /// Returns the number of values between `value` and the end of the sequence, at most
  /// `Long.MAX_VALUE`.
  public long valuesAfter(long value) {
    if (increment > 0 ? value >= max : value <= min) {
      return 0;
    }
    long count =
        increment > 0
            ? Long.divideUnsigned(max - value, increment)
            : Long.divideUnsigned(value - min, -increment);
    return count < 0 ? Long.MAX_VALUE : count;
  }
}
