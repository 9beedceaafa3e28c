package io.halcyon.sql.text.scalar;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.LabelPath;
import java.util.function.IntPredicate;

/// A cursor in the text of an `ltree` or of a query for one. Owned by one thread.
final class LabelScanner {

  private final String text;
  private final String typeName;
  private int at;

  LabelScanner(String text, String typeName) {
    this.text = text;
    this.typeName = typeName;
  }

  boolean atEnd() {
    return at == text.length();
  }

  boolean accept(char wanted) {
    boolean found = !atEnd() && text.charAt(at) == wanted;
    at += found ? 1 : 0;
    return found;
  }

  boolean sees(IntPredicate kind) {
    return !atEnd() && kind.test(text.codePointAt(at));
  }

  /// Consumes the longest run of some characters, which may be empty.
  String run(IntPredicate kind) {
    int start = at;
    while (sees(kind)) {
      at += Character.charCount(text.codePointAt(at));
    }
    return text.substring(start, at);
  }

  String label() {
    String label = run(LabelPath::isLabelCharacter);
    int length = label.codePointCount(0, label.length());
    if (length == 0) {
      throw unexpected();
    }
    if (length > LabelPath.LABEL_LENGTH_MAX) {
      throw new SqlError(SqlState.NAME_TOO_LONG, "label string is too long")
          .withDetail(
              "Label length is %d, must be at most %d, at character %d."
                  .formatted(length, LabelPath.LABEL_LENGTH_MAX, position()));
    }
    return label;
  }

  /// Returns the number of the next character, from 1.
  int position() {
    return text.codePointCount(0, at) + 1;
  }

  SqlError unexpected() {
    return atEnd()
        ? invalid(SqlState.SYNTAX_ERROR, "Unexpected end of input.")
        : syntaxErrorAt(position());
  }

  SqlError syntaxErrorAt(int position) {
    return new SqlError(
        SqlState.SYNTAX_ERROR, "%s syntax error at character %d".formatted(typeName, position));
  }

  SqlError invalid(String state, String detail) {
    return new SqlError(state, typeName + " syntax error").withDetail(detail);
  }
}
