package io.halcyon.sql.regex;

/// Which of its possible matches a part of an expression prefers (PostgreSQL manual, 9.7.3.5).
enum Greediness {
  NONE,
  LONGEST,
  SHORTEST;

  /// Returns this preference, or the other if this is none.
  Greediness or(Greediness other) {
    return this == NONE ? other : this;
  }
}
