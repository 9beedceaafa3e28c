package io.halcyon.core.config;

import java.util.List;
import java.util.Map;

/// An unparsed value from a configuration layer.
sealed interface RawValue {
  /// A scalar. Environment variables and flags are always scalars.
  record Text(String text) implements RawValue {}

  /// A YAML sequence.
  record Items(List<String> items) implements RawValue {}

  /// A YAML mapping.
  record Entries(Map<String, String> entries) implements RawValue {}
}
