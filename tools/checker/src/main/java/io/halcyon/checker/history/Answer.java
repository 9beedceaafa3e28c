package io.halcyon.checker.history;

import org.jspecify.annotations.Nullable;

/// The result that a client received for a successful call.
public sealed interface Answer {
  /// The value read; null when the key was absent.
  record Found(@Nullable String value) implements Answer {}

  /// The write succeeded.
  record Done() implements Answer {}

  /// The deletion succeeded; `existed` is whether the key existed.
  record Existed(boolean existed) implements Answer {}

  /// Whether the value was the expected one and was replaced.
  record Swapped(boolean swapped) implements Answer {}

  /// The counter's new value.
  record Counted(long value) implements Answer {}
}
