package io.halcyon.sql.regex;

/// Which of its possible matches a part of an expression prefers (PostgreSQL manual, 9.7.3.5).
enum Greed {
  NONE,
  LONGEST,
  SHORTEST;

  /// Returns this preference, or the other if this is none.
  Greed or(Greed other) {
    return this == NONE ? other : this;
  }
}
