package io.halcyon.sql.plan.logical;

import io.halcyon.sql.bound.BoundQuery;

/// The join types of a plan.
public enum JoinKind {
  /// Matching pairs.
  INNER(""),
  /// Matching pairs and unmatched left rows.
  LEFT("Left"),
  /// Matching pairs and unmatched right rows.
  RIGHT("Right"),
  /// Matching pairs and the unmatched rows of both sides.
  FULL("Full"),
  /// Each left row that has a match, once and without the right columns.
  SEMI("Semi"),
  /// Left rows that have no match.
  ANTI("Anti");

  private final String word;

  JoinKind(String word) {
    this.word = word;
  }

  public static JoinKind of(BoundQuery.Join.Kind kind) {
    return switch (kind) {
      case INNER -> INNER;
      case LEFT -> LEFT;
      case RIGHT -> RIGHT;
      case FULL -> FULL;
    };
  }

  /// Returns whether the output has the columns of both inputs, rather than only the left columns.
  public boolean pairs() {
    return this != SEMI && this != ANTI;
  }

  /// Returns the display name of a join of this kind: `Hash Left Join`, `Nested Loop Left Join`.
  public String named(String method) {
    if (word.isEmpty()) {
      return method;
    }
    return method.endsWith(" Join")
        ? method.replace("Join", word + " Join")
        : method + " " + word + " Join";
  }
}
