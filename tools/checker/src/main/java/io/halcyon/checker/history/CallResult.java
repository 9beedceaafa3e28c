package io.halcyon.checker.history;

import org.jspecify.annotations.Nullable;

/// The result that a client received for a successful call.
public sealed interface CallResult {
  /// The value read; null when the key was absent.
  record Found(@Nullable String value) implements CallResult {}

  /// The write succeeded.
  record Done() implements CallResult {}

  /// The deletion succeeded; `existed` is whether the key existed.
  record Existed(boolean existed) implements CallResult {}

  /// Whether the value was the expected one and was replaced.
  record Swapped(boolean swapped) implements CallResult {}

  /// The counter's new value.
  record Counted(long value) implements CallResult {}
}
