package io.halcyon.sql.regex;

import java.util.List;

/// A node in the syntax tree of a regular expression.
sealed interface Node {
  /// Matches the empty string.
  record Empty() implements Node {}

  /// One character of a set.
  record One(CharacterSet set) implements Node {}

  /// A concatenation.
  record Sequence(List<Node> parts) implements Node {}

  /// An alternation of at least two branches.
  record Choice(List<Node> branches) implements Node {}

  /// A repetition.
  ///
  /// @param max -1 for no bound
  /// @param greediness `NONE` if the body's preference applies, as for `{m}`
  record Repeat(Node body, int min, int max, Greediness greediness) implements Node {}

  /// `(…)`.
  record Capture(Node body, int number) implements Node {}

  /// A zero-width assertion about a position.
  ///
  /// @param word the characters of words
  record Boundary(Kind kind, CharacterSet word) implements Node {
    /// The kind of assertion.
    enum Kind {
      TEXT_START,
      TEXT_END,
      LINE_START,
      LINE_END,
      WORD_START,
      WORD_END,
      WORD_BOUNDARY,
      NO_WORD_BOUNDARY
    }
  }

  /// A lookahead or lookbehind, such as `(?=…)`.
  record Look(Node body, boolean ahead, boolean negated) implements Node {}

  /// `\1`.
  ///
  /// @param group the body of the group that it refers to
  record BackReference(int number, Node group) implements Node {}
}
