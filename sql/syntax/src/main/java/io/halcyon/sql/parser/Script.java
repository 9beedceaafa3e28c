package io.halcyon.sql.parser;

import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.lexer.Notice;
import java.util.List;

/// A parsed SQL text: its statements with their source positions, and any notices.
public record Script(List<Part> parts, List<Notice> notices) {
  /// A statement and its range in the text, without the semicolon.
  ///
  /// @param start the offset of its first character
  /// @param end the offset after its last character
  /// @param fingerprint see {@link io.halcyon.sql.lexer.Normalizer#fingerprint}
  public record Part(Statement statement, int start, int end, long fingerprint) {}

  /// Returns the statements alone.
  public List<Statement> statements() {
    return parts.stream().map(Part::statement).toList();
  }
}
