package io.halcyon.sql.random;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What an expression may name.
///
/// @param key expressions, with commas between, that order the rows totally; null if none are known
record Scope(List<Leaf> leaves, @Nullable String key) {
  static final Scope EMPTY = new Scope(List.of(), null);

  /// @param type as the templates name it
  record Leaf(String type, String sql) {}

  /// Returns what one of the columns of a join of the two may name.
  Scope joined(Scope right) {
    return new Scope(
        both(leaves, right.leaves),
        key == null || right.key == null ? null : key + ", " + right.key);
  }

  /// Returns what a subquery over `inner` may name: its own rows, and the one around it.
  Scope around(Scope inner) {
    return new Scope(both(inner.leaves, leaves), inner.key);
  }

  private static List<Leaf> both(List<Leaf> left, List<Leaf> right) {
    List<Leaf> all = new ArrayList<>(left);
    all.addAll(right);
    return all;
  }
}
