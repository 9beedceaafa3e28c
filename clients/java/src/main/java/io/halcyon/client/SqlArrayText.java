package io.halcyon.client;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses an array in the text format in which the router sends it.
final class SqlArrayText {
  /// PostgreSQL's limit.
  static final int DIMENSIONS_MAX = 6;

  private final String text;
  private int at;

  private SqlArrayText(String text) {
    this.text = text;
    // Lower bounds other than 1 come first, as in [0:1]={7,8}.
    this.at = text.startsWith("[") ? text.indexOf('=') + 1 : 0;
  }

  /// Returns the elements: each is null, a `String`, or a list for the next dimension.
  ///
  /// @throws IllegalArgumentException if the text is not an array
  static List<@Nullable Object> parse(String text) {
    SqlArrayText parser = new SqlArrayText(text);
    List<@Nullable Object> elements = parser.array(1);
    if (parser.at < text.length()) {
      throw malformed();
    }
    return elements;
  }

  private List<@Nullable Object> array(int dimension) {
    if (!accept('{') || dimension > DIMENSIONS_MAX) {
      throw malformed();
    }
    List<@Nullable Object> elements = new ArrayList<>();
    if (accept('}')) {
      return elements;
    }
    do {
      elements.add(peek() == '{' ? array(dimension + 1) : element());
    } while (accept(','));
    if (!accept('}')) {
      throw malformed();
    }
    return elements;
  }

  private @Nullable String element() {
    if (accept('"')) {
      StringBuilder quoted = new StringBuilder();
      while (!accept('"')) {
        at += peek() == '\\' ? 1 : 0;
        quoted.append(peek());
        at++;
      }
      return quoted.toString();
    }
    int start = at;
    while (peek() != ',' && peek() != '}') {
      at++;
    }
    String bare = text.substring(start, at);
    return bare.equals("NULL") ? null : bare;
  }

  private boolean accept(char expected) {
    if (peek() != expected) {
      return false;
    }
    at++;
    return true;
  }

  private char peek() {
    if (at >= text.length()) {
      throw malformed();
    }
    return text.charAt(at);
  }

  private static IllegalArgumentException malformed() {
    return new IllegalArgumentException("it is not an array");
  }
}
