package io.halcyon.sql.value;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A `tsquery`. Immutable.
public sealed interface TsQuery extends Comparable<TsQuery> {
  /// Keeps the width of a phrase within an `int`.
  int NODES_MAX = 131_072;

  /// The limit on the total length of all lexemes.
  int CHARS_MAX = 1 << 22;

  /// Prevents stack overflow in traversals. They follow left operands in a loop (see {@link
  /// Pair#chain}), so only right operands and negations count.
  int DEPTH_MAX = 2_048;

  /// The limit on a phrase operator's distance.
  int DISTANCE_MAX = 1 << 14;

  /// Returns how many terms and operators it has.
  int nodes();

  /// Returns the length of all its lexemes.
  default int chars() {
    return 0;
  }

  /// Returns the nesting depth: a right operand counts 2, and a negation 1.
  default int depth() {
    return 0;
  }

  /// The empty query, which matches nothing. It is never an operand.
  record Empty() implements TsQuery {
    @Override
    public int nodes() {
      return 0;
    }
  }

  /// A lexeme or a prefix.
  ///
  /// @param weights a bit for each weight that matches, the lowest for D; 0 for all
  record Term(String lexeme, boolean prefix, int weights) implements TsQuery {
    public boolean means(String other) {
      return prefix ? other.startsWith(lexeme) : other.equals(lexeme);
    }

    public boolean takes(TsVector.Place place) {
      return weights == 0 || (weights >> place.weight() & 1) != 0;
    }

    @Override
    public int nodes() {
      return 1;
    }

    @Override
    public int chars() {
      return lexeme.length();
    }
  }

  /// Created by {@link #not}.
  record Not(TsQuery operand, int nodes, int chars, int depth) implements TsQuery {}

  /// The binary operators, from the lowest precedence to the highest.
  enum Joint {
    OR,
    AND,
    PHRASE
  }

  /// Created by {@link #joined}.
  ///
  /// @param distance for a phrase, the number of positions from the end of the left operand to the
  ///   start of the right
  record Pair(
      Joint joint, int distance, TsQuery left, TsQuery right, int nodes, int chars, int depth)
      implements TsQuery {
    /// Returns the pairs that are nested as left operands, from the innermost to this one. The
    /// query of a long text is one such chain.
    public List<Pair> chain() {
      if (!(left instanceof Pair)) {
        return List.of(this);
      }
      List<Pair> chain = new ArrayList<>();
      for (TsQuery next = this; next instanceof Pair pair; next = pair.left) {
        chain.add(pair);
      }
      return chain.reversed();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      TsQuery mine = this;
      Object theirs = other;
      while (mine instanceof Pair one) {
        if (!(theirs instanceof Pair another)
            || one.joint != another.joint
            || one.distance != another.distance
            || !one.right.equals(another.right)) {
          return false;
        }
        mine = one.left;
        theirs = another.left;
      }
      return mine.equals(theirs);
    }

    @Override
    public int hashCode() {
      return terms().hashCode();
    }

    @Override
    public String toString() {
      return SearchText.write(this);
    }
  }

  default TsQuery not() {
    return nodes() == 0 ? this : bounded(new Not(this, nodes() + 1, chars(), depth() + 1));
  }

  /// Combines this query with another by an operator. An empty operand is dropped.
  ///
  /// @throws SqlError 54001 if the result is too large, 22023 if the distance is out of range
  default TsQuery joined(Joint joint, int distance, TsQuery right) {
    if (nodes() == 0 || right.nodes() == 0) {
      return nodes() == 0 ? right : this;
    }
    int kept = joint == Joint.PHRASE ? requireDistance(distance) : 0;
    return bounded(
        new Pair(
            joint,
            kept,
            this,
            right,
            nodes() + right.nodes() + 1,
            chars() + right.chars(),
            Math.max(depth(), right.depth() + 2)));
  }

  /// @throws SqlError 22023 if the distance is out of range
  static int requireDistance(int distance) {
    if (distance < 0 || distance > DISTANCE_MAX) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "distance in phrase operator must be an integer value between zero and %d inclusive"
              .formatted(DISTANCE_MAX));
    }
    return distance;
  }

  private static TsQuery bounded(TsQuery query) {
    if (query.nodes() > NODES_MAX || query.chars() > CHARS_MAX) {
      throw new SqlError(
          SqlState.STATEMENT_TOO_COMPLEX,
          "a tsquery may have %d terms and operators, and %d characters in its terms"
              .formatted(NODES_MAX, CHARS_MAX));
    }
    if (query.depth() > DEPTH_MAX) {
      throw new SqlError(SqlState.STATEMENT_TOO_COMPLEX, "tsquery is nested too deeply");
    }
    return query;
  }

  /// Returns all terms, the negated ones too, from left to right.
  default List<Term> terms() {
    List<Term> all = new ArrayList<>();
    Deque<TsQuery> left = new ArrayDeque<>(List.of(this));
    while (!left.isEmpty()) {
      switch (left.pop()) {
        case Empty _ -> {}
        case Term term -> all.add(term);
        case Not not -> left.push(not.operand());
        case Pair pair -> {
          left.push(pair.right());
          left.push(pair.left());
        }
      }
    }
    return all;
  }

  /// An arbitrary order that is consistent with equality. It differs from PostgreSQL's.
  @Override
  default int compareTo(TsQuery other) {
    return Order.strings(SearchText.write(this), SearchText.write(other));
  }
}
