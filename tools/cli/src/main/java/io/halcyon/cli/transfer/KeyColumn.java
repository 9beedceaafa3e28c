package io.halcyon.cli.transfer;

import org.jspecify.annotations.Nullable;

/// How an import makes keys of records.
///
/// @param name the field or column whose text becomes the key, and the record its value; null: the
///   record is a pair, with the fields `key` and `value`
/// @param prefix put before each key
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
