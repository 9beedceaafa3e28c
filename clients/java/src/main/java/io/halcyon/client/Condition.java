package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;

/// A predicate on a key. A conditional operation runs its `then` branch if all its conditions hold.
public sealed interface Condition extends ProgramCondition {
  @Override
  byte[] key();

  /// How the key's value or timestamp compares with the operand. An absent key has no value and has
  /// timestamp 0.
  enum Relation {
    EQUAL,
    NOT_EQUAL,
    LESS,
    GREATER
  }

  record Existence(byte[] key, boolean exists) implements Condition {}

  /// Compares values as unsigned bytes.
  record Value(byte[] key, Relation relation, byte[] value) implements Condition {}

  /// Compares the timestamp of the newest version.
  record Timestamp(byte[] key, Relation relation, HlcTimestamp timestamp) implements Condition {}

  static Condition exists(byte[] key) {
    return new Existence(key, true);
  }

  static Condition exists(String key) {
    return exists(Text.utf8(key));
  }

  static Condition absent(byte[] key) {
    return new Existence(key, false);
  }

  static Condition absent(String key) {
    return absent(Text.utf8(key));
  }

  static Condition value(byte[] key, Relation relation, byte[] value) {
    return new Value(key, relation, value);
  }

  static Condition valueEquals(byte[] key, byte[] value) {
    return value(key, Relation.EQUAL, value);
  }

  static Condition valueEquals(String key, String value) {
    return valueEquals(Text.utf8(key), Text.utf8(value));
  }

  static Condition timestamp(byte[] key, Relation relation, HlcTimestamp timestamp) {
    return new Timestamp(key, relation, timestamp);
  }

  /// Returns a condition that holds if the key's newest version still has this timestamp.
  static Condition unchangedSince(byte[] key, HlcTimestamp timestamp) {
    return timestamp(key, Relation.EQUAL, timestamp);
  }
}
