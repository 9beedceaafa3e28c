package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.text.scalar.Spaces;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the braces of an array's text by recursive descent (PostgreSQL manual, 8.15.6).
///
/// ```
/// array = "{" "}" | list
/// list  = "{" list {delimiter list} "}" | "{" element {delimiter element} "}"
/// ```
///
/// Spaces may surround any item. All lists inside one list must have the same shape.
final class ArrayLiteral {
  private final String text;
  private final char delimiter;
  private final List<@Nullable String> elements = new ArrayList<>();
  private final int[] lengths;
  private int at;

  /// @param start index of the opening brace
  ArrayLiteral(String text, int start, char delimiter) {
    this.text = text;
    this.delimiter = delimiter;
    at = start + 1;
    lengths = accept('}') ? new int[0] : list(1);
    if (Spaces.skip(text, at) != text.length()) {
      throw ArrayText.malformed(text, "Junk after closing right brace.");
    }
  }

  /// Returns the length of each dimension; none if the array is empty.
  int[] lengths() {
    return lengths;
  }

  /// Returns the elements' texts; null for NULL.
  List<@Nullable String> elements() {
    return elements;
  }

  /// Reads a list whose opening brace is consumed, and returns its shape.
  private int[] list(int dimension) {
    if (dimension > SqlArray.DIMENSIONS_MAX) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "number of array dimensions (%d) exceeds the maximum allowed (%d)"
              .formatted(dimension, SqlArray.DIMENSIONS_MAX));
    }
    return peekAfterSpaces() == '{' ? sublists(dimension) : new int[] {elementCount()};
  }

  private int[] sublists(int dimension) {
    expect('{');
    int[] inner = list(dimension + 1);
    int count = 1;
    for (; accept(delimiter); count++) {
      expect('{');
      inner = common(inner, list(dimension + 1));
    }
    expect('}');
    int[] shape = new int[inner.length + 1];
    shape[0] = count;
    System.arraycopy(inner, 0, shape, 1, inner.length);
    return shape;
  }

  /// Shapes agree if they differ only by innermost dimensions of length 1.
  private int[] common(int[] one, int[] other) {
    for (int i = 0; i < Math.max(one.length, other.length); i++) {
      if ((i < one.length ? one[i] : 1) != (i < other.length ? other[i] : 1)) {
        throw ArrayText.malformed(
            text, "Multidimensional arrays must have sub-arrays with matching dimensions.");
      }
    }
    return one.length < other.length ? other : one;
  }

  private int elementCount() {
    int before = elements.size();
    do {
      elements.add(accept('"') ? quoted() : unquoted());
      ValueLimit.requireParts(elements.size());
    } while (accept(delimiter));
    expect('}');
    return elements.size() - before;
  }

  private String quoted() {
    StringBuilder value = new StringBuilder();
    for (char c = next(); c != '"'; c = next()) {
      value.append(c == '\\' ? next() : c);
    }
    return value.toString();
  }

  /// Trailing spaces are dropped unless escaped, and an escape makes `NULL` a string.
  private @Nullable String unquoted() {
    StringBuilder value = new StringBuilder();
    int escapedLength = 0;
    while (!isPunctuation(peek()) && peek() != '"') {
      char c = next();
      value.append(c == '\\' ? next() : c);
      escapedLength = c == '\\' ? value.length() : escapedLength;
    }
    if (value.isEmpty()) {
      throw misplaced();
    }
    int length = value.length();
    while (length > escapedLength && Spaces.isSpace(value.charAt(length - 1))) {
      length--;
    }
    String trimmed = value.substring(0, length);
    return escapedLength == 0 && trimmed.equalsIgnoreCase("NULL") ? null : trimmed;
  }

  private boolean isPunctuation(char c) {
    return c == '{' || c == '}' || c == delimiter;
  }

  private boolean accept(char wanted) {
    boolean found = peekAfterSpaces() == wanted;
    at += found ? 1 : 0;
    return found;
  }

  private void expect(char wanted) {
    if (!accept(wanted)) {
      throw misplaced();
    }
  }

  private SqlError misplaced() {
    char c = peek();
    return ArrayText.malformed(
        text,
        isPunctuation(c) || c == '\\'
            ? "Unexpected \"" + c + "\" character."
            : "Unexpected array element.");
  }

  private char peekAfterSpaces() {
    at = Spaces.skip(text, at);
    return peek();
  }

  private char peek() {
    if (at >= text.length()) {
      throw ArrayText.malformed(text, "Unexpected end of input.");
    }
    return text.charAt(at);
  }

  private char next() {
    char c = peek();
    at++;
    return c;
  }
}
