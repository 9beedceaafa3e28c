package io.halcyon.cli.transfer;

import org.jspecify.annotations.Nullable;

/// Defines how an import derives keys from records.
///
/// @param name the field or column that becomes the key, with the record as the value; null if each
///   record has the fields `key` and `value`
/// @param prefix prepended to each key
public record KeyColumn(@Nullable String name, String prefix) {
  /// Returns the field or column that holds the key.
  String field() {
    return name == null ? "key" : name;
  }

  /// Returns whether a record is a key and a value, as an export writes them.
  boolean pairs() {
    return name == null;
  }

  /// Returns whether a record lacks its key. An exported key may consist of blanks.
  boolean isMissing(String key) {
    return pairs() ? key.isEmpty() : key.isBlank();
  }
}
