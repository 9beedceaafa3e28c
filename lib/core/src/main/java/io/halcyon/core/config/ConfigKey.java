package io.halcyon.core.config;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// One configuration key, derived from a record component.
///
/// @param name for instance `node.lease.duration`
/// @param optional whether the value may be absent, written as empty text
/// @param defaultValue null if absent by default
/// @param description Markdown, empty if none was given
record ConfigKey(
    String name,
    ValueType type,
    boolean optional,
    boolean secret,
    @Nullable Object defaultValue,
    String description) {
  /// The prefix of all Halcyon environment variables.
  static final String ENVIRONMENT_PREFIX = "HALCYON_";

  /// Returns the environment variable, for instance `HALCYON_NODE_LEASE_DURATION`.
  String environment() {
    return ENVIRONMENT_PREFIX + name.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  /// Parses a raw value as the key's type.
  ///
  /// @throws IllegalArgumentException if the value is invalid; the message omits the value
  @Nullable Object read(RawValue raw) {
    if (optional && raw instanceof RawValue.Text text && text.text().isEmpty()) {
      return null;
    }
    return type.read().apply(raw);
  }

  /// Formats a value for display, masking secrets.
  String show(@Nullable Object value) {
    if (value == null) {
      return "";
    }
    return secret ? Secret.MASK : type.print().apply(value);
  }
}
