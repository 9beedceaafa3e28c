package io.halcyon.sql.bind;

/// The clause in which an expression appears, which determines what the expression may contain.
enum Clause {
  SELECT("SELECT"),
  VALUES("VALUES"),
  /// The only row of the `VALUES` of an `INSERT`.
  SINGLE_ROW("VALUES"),
  UPDATE("UPDATE"),
  WHERE("WHERE"),
  GROUP_BY("GROUP BY"),
  HAVING("HAVING"),
  ORDER_BY("ORDER BY"),
  DISTINCT_ON("DISTINCT ON"),
  LIMIT("LIMIT"),
  OFFSET("OFFSET"),
  FILTER("FILTER"),
  WINDOW("window definitions"),
  WINDOW_ROWS("window ROWS"),
  WINDOW_RANGE("window RANGE"),
  WINDOW_GROUPS("window GROUPS"),
  ON("JOIN conditions"),
  MERGE_WHEN("MERGE WHEN conditions"),
  RETURNING("RETURNING"),
  TRANSFORM("transform expressions"),
  POLICY("policy expressions"),
  CALL("CALL arguments"),
  FROM("FROM clause of their own query level"),
  FROM_FUNCTION("functions in FROM");

  private final String words;

  Clause(String words) {
    this.words = words;
  }

  /// Returns the clause's name in error messages.
  String words() {
    return words;
  }

  /// Returns whether set-returning functions are allowed anywhere in the clause.
  boolean allowsSets() {
    return this == SELECT
        || this == ORDER_BY
        || this == GROUP_BY
        || this == DISTINCT_ON
        || this == WINDOW
        || this == SINGLE_ROW;
  }

  boolean allowsAggregates() {
    return switch (this) {
      case SELECT, HAVING, ORDER_BY, DISTINCT_ON, WINDOW -> true;
      case VALUES,
          SINGLE_ROW,
          UPDATE,
          WHERE,
          GROUP_BY,
          LIMIT,
          OFFSET,
          FILTER,
          WINDOW_ROWS,
          WINDOW_RANGE,
          WINDOW_GROUPS,
          ON,
          MERGE_WHEN,
          RETURNING,
          TRANSFORM,
          POLICY,
          CALL,
          FROM,
          FROM_FUNCTION ->
          false;
    };
  }

  /// Returns the clause's name in error messages that reject window functions.
  String wordsForWindows() {
    return switch (this) {
      case WINDOW_ROWS, WINDOW_RANGE, WINDOW_GROUPS -> WINDOW.words;
      default -> words;
    };
  }
}
