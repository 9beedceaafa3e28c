package io.halcyon.sql.plan.logical;

import io.halcyon.sql.bound.BoundQuery;

/// Which rows a join gives.
public enum JoinKind {
  /// Pairs.
  INNER(""),
  /// Pairs, and the other rows of the left.
  LEFT("Left"),
  /// Pairs, and the other rows of the right.
  RIGHT("Right"),
  /// Pairs, and the other rows of both sides.
  FULL("Full"),
  /// Rows of the left that have a partner, once and without it.
  SEMI("Semi"),
  /// Rows of the left that have none.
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

  /// Returns whether rows are pairs, or those of the left alone.
  public boolean pairs() {
    return this != SEMI && this != ANTI;
  }

  /// Returns what a join of this kind is called: `Hash Left Join`, `Nested Loop Left Join`.
  public String named(String method) {
    if (word.isEmpty()) {
      return method;
    }
    return method.endsWith(" Join")
        ? method.replace("Join", word + " Join")
        : method + " " + word + " Join";
  }
}
