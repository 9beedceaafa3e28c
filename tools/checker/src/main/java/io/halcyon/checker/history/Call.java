package io.halcyon.checker.history;

import org.jspecify.annotations.Nullable;

/// What a client asks of one key.
public sealed interface Call {
  /// Reads the value.
  record Get() implements Call {}

  /// Replaces the value.
  record Put(String value) implements Call {}

  /// Removes the value.
  record Delete() implements Call {}

  /// Replaces the value if it is `expected`; null stands for an absent key.
  record CompareAndSet(@Nullable String expected, String value) implements Call {}

  /// Adds to a decimal integer; an absent key counts as zero.
  record Increment(long delta) implements Call {}

  /// Returns whether the call can have no effect whatever the answer.
  default boolean readOnly() {
    return switch (this) {
      case Get _ -> true;
      case Put _, Delete _, CompareAndSet _, Increment _ -> false;
    };
  }

  /// Returns whether `result` is of the kind that this call gets.
  default boolean answeredBy(CallResult result) {
    return switch (this) {
      case Get _ -> result instanceof CallResult.Found;
      case Put _ -> result instanceof CallResult.Done;
      case Delete _ -> result instanceof CallResult.Done || result instanceof CallResult.Existed;
      case CompareAndSet _ -> result instanceof CallResult.Swapped;
      case Increment _ -> result instanceof CallResult.Counted;
    };
  }
}
