package io.halcyon.sql.regex;

import java.util.List;

/// A regular expression as a tree.
sealed interface Node {
  /// Nothing.
  record Empty() implements Node {}

  /// One character of a set.
  record One(CharacterSet set) implements Node {}

  /// One after the other.
  record Sequence(List<Node> parts) implements Node {}

  /// Any of several; at least two.
  record Choice(List<Node> branches) implements Node {}

  /// Some times over.
  ///
  /// @param max -1 for no bound
  /// @param greed none if that of the body counts, as for `{m}`
  record Repeat(Node body, int min, int max, Greed greed) implements Node {}

  /// `(…)`.
  record Capture(Node body, int number) implements Node {}

  /// What holds between characters.
  record Boundary(Kind kind) implements Node {
    /// What must hold.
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

  /// `(?=…)` and its kin.
  record Look(Node body, boolean ahead, boolean negated) implements Node {}

  /// `\1`.
  ///
  /// @param group the body of the group that it refers to
  record BackReference(int number, Node group) implements Node {}
}
