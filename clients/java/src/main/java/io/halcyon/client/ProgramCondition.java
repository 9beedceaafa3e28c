package io.halcyon.client;

/// A predicate in a {@link Program}: a {@link Condition}, or a bound on a key's numeric value.
public sealed interface ProgramCondition permits Condition, ProgramCondition.NumberBound {
  byte[] key();

  /// Compares a decimal integer value with a bound. An absent key counts as zero. Any other value
  /// fails with `WrongValue`.
  ///
  /// @param least true for an inclusive lower bound, false for an inclusive upper bound
  record NumberBound(byte[] key, boolean least, long bound) implements ProgramCondition {}

  static ProgramCondition numberAtLeast(byte[] key, long bound) {
    return new NumberBound(key, true, bound);
  }

  static ProgramCondition numberAtLeast(String key, long bound) {
    return numberAtLeast(Text.utf8(key), bound);
  }

  static ProgramCondition numberAtMost(byte[] key, long bound) {
    return new NumberBound(key, false, bound);
  }

  static ProgramCondition numberAtMost(String key, long bound) {
    return numberAtMost(Text.utf8(key), bound);
  }
}
