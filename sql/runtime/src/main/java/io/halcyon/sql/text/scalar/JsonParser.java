package io.halcyon.sql.text.scalar;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses JSON (RFC 8259), with PostgreSQL's error messages. Used for one call.
public final class JsonParser {
  /// Deeper nesting is rejected, so that recursive traversals fit a thread's stack.
  static final int DEPTH_MAX = 2000;

  private final String text;
  private final boolean unescape;
  private final boolean allowNul;
  private int at;
  private int values;

  /// An array or object that is not closed yet.
  private static final class Open {
    final boolean object;
    final int start;
    final List<JsonNode.Member> members = new ArrayList<>();
    String key = "";

    Open(boolean object, int start) {
      this.object = object;
      this.start = start;
    }

    char end() {
      return object ? '}' : ']';
    }

    JsonNode node(int end) {
      return new JsonNode(
          object ? JsonNode.Kind.OBJECT : JsonNode.Kind.ARRAY,
          start,
          end,
          "",
          List.copyOf(members));
    }
  }

  private JsonParser(String text, boolean unescape, boolean allowNul) {
    this.text = text;
    this.allowNul = allowNul;
    this.unescape = unescape;
  }

  /// Parses a complete text.
  ///
  /// @param unescape whether string contents are needed; if not, escapes that are invalid as text
  ///   are allowed
  /// @throws SqlError if it is not JSON
  public static JsonNode parse(String text, boolean unescape) {
    return new JsonParser(text, unescape, false).whole();
  }

  /// Reads the text of a stored value, in which releases before 0.3.0 may have left a NUL.
  static JsonNode parseStored(String text) {
    return new JsonParser(text, true, true).whole();
  }

  private JsonNode whole() {
    JsonNode node = value();
    spaces();
    if (at < text.length()) {
      throw unexpected("Expected end of input, but found \"%s\".");
    }
    return node;
  }

  static SqlError invalid(String detail) {
    return new SqlError(SqlState.INVALID_TEXT_REPRESENTATION, "invalid input syntax for type json")
        .withDetail(detail);
  }

  private void spaces() {
    while (at < text.length() && isSpace(text.charAt(at))) {
      at++;
    }
  }

  private static boolean isSpace(char c) {
    return c == ' ' || c == '\t' || c == '\n' || c == '\r';
  }

  /// Creates the error for the next token.
  private SqlError unexpected(String detail) {
    if (at >= text.length()) {
      return invalid("The input string ended unexpectedly.");
    }
    int start = at;
    char c = text.charAt(at);
    if ("{}[],:".indexOf(c) >= 0) {
      return invalid(detail.formatted(String.valueOf(c)));
    }
    if (c == '"') {
      var _ = string();
      return invalid(detail.formatted(text.substring(start, at)));
    }
    if (c == '-' || Spaces.isDigit(c)) {
      number();
      return invalid(detail.formatted(text.substring(start, at)));
    }
    String word = word();
    boolean known = word.equals("true") || word.equals("false") || word.equals("null");
    return known ? invalid(detail.formatted(word)) : badToken(start);
  }

  private static boolean isWordPart(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || Spaces.isDigit(c)
        || c == '_'
        || c >= 0x80;
  }

  private String word() {
    int start = at;
    while (at < text.length() && isWordPart(text.charAt(at))) {
      at++;
    }
    return text.substring(start, at);
  }

  private SqlError badToken(int start) {
    int end = Math.max(at, start);
    while (end < text.length() && isWordPart(text.charAt(end))) {
      end++;
    }
    if (end == start) {
      end++;
    }
    return invalid("Token \"" + text.substring(start, end) + "\" is invalid.");
  }

  /// Iterative, so that whether a stored value can be read does not depend on stack frame sizes.
  private JsonNode value() {
    List<Open> open = new ArrayList<>();
    while (true) {
      JsonNode done = begin(open);
      while (done != null) {
        if (open.isEmpty()) {
          return done;
        }
        done = add(done, open);
      }
    }
  }

  /// Reads a scalar or an empty container. For any other container, reads up to its first value and
  /// returns null.
  private @Nullable JsonNode begin(List<Open> open) {
    ValueLimit.requireParts(++values);
    boolean object = accept('{');
    if (!object && !accept('[')) {
      return scalar("Expected JSON value, but found \"%s\".");
    }
    Open inner = new Open(object, at - 1);
    requireDepth(open.size() + 1);
    if (accept(inner.end())) {
      return inner.node(at);
    }
    open.add(inner);
    inner.key = object ? key("Expected string or \"}\", but found \"%s\".") : "";
    return null;
  }

  /// Adds a value to the innermost container. Returns the container if it ends here; otherwise
  /// reads up to its next value and returns null.
  private @Nullable JsonNode add(JsonNode value, List<Open> open) {
    Open inner = open.getLast();
    inner.members.add(new JsonNode.Member(inner.key, value));
    if (accept(inner.end())) {
      return open.removeLast().node(at);
    }
    if (!accept(',')) {
      throw unexpected("Expected \",\" or \"" + inner.end() + "\", but found \"%s\".");
    }
    inner.key = inner.object ? key("Expected string, but found \"%s\".") : "";
    return null;
  }

  private JsonNode scalar(String detail) {
    if (at >= text.length()) {
      throw unexpected(detail);
    }
    int start = at;
    char c = text.charAt(at);
    if (c == '"') {
      String string = string();
      return new JsonNode(JsonNode.Kind.STRING, start, at, string, List.of());
    }
    if (c == '-' || Spaces.isDigit(c)) {
      number();
      return new JsonNode(JsonNode.Kind.NUMBER, start, at, "", List.of());
    }
    if (isWordPart(c)) {
      JsonNode.Kind kind =
          switch (word()) {
            case "true" -> JsonNode.Kind.TRUE;
            case "false" -> JsonNode.Kind.FALSE;
            case "null" -> JsonNode.Kind.NULL;
            default -> throw badToken(start);
          };
      return new JsonNode(kind, start, at, "", List.of());
    }
    throw unexpected(detail);
  }

  /// @throws SqlError 54001 if the nesting depth exceeds the limit
  static void requireDepth(int depth) {
    if (depth > DEPTH_MAX) {
      throw SqlError.tooDeep();
    }
  }

  private boolean accept(char c) {
    spaces();
    if (at < text.length() && text.charAt(at) == c) {
      at++;
      return true;
    }
    return false;
  }

  private String key(String detail) {
    spaces();
    if (at >= text.length() || text.charAt(at) != '"') {
      throw unexpected(detail);
    }
    String key = string();
    if (!accept(':')) {
      throw unexpected("Expected \":\", but found \"%s\".");
    }
    return key;
  }

  private void number() {
    int start = at;
    if (text.charAt(at) == '-') {
      at++;
    }
    boolean valid = at < text.length() && Spaces.isDigit(text.charAt(at));
    if (valid && text.charAt(at) == '0') {
      at++;
    } else {
      digits();
    }
    if (at < text.length() && text.charAt(at) == '.') {
      at++;
      valid &= digits();
    }
    if (at < text.length() && (text.charAt(at) == 'e' || text.charAt(at) == 'E')) {
      at++;
      if (at < text.length() && (text.charAt(at) == '+' || text.charAt(at) == '-')) {
        at++;
      }
      valid &= digits();
    }
    boolean goesOn = at < text.length() && isWordPart(text.charAt(at));
    if (!valid || goesOn) {
      throw badToken(start);
    }
  }

  private boolean digits() {
    int start = at;
    while (at < text.length() && Spaces.isDigit(text.charAt(at))) {
      at++;
    }
    return at > start;
  }

  private String string() {
    int start = at++;
    while (at < text.length() && !JsonText.isEscaped(text.charAt(at))) {
      at++;
    }
    String plain = text.substring(start + 1, at);
    if (at < text.length() && text.charAt(at) == '"') {
      at++;
      return plain;
    }
    StringBuilder content = new StringBuilder(plain);
    while (true) {
      if (at >= text.length()) {
        throw invalid("Token \"" + text.substring(start) + "\" is invalid.");
      }
      char c = text.charAt(at++);
      if (c == '"') {
        return content.toString();
      }
      if (c == '\\') {
        escape(start, content);
      } else if (c < ' ') {
        throw invalid("Character with value 0x%02x must be escaped.".formatted((int) c));
      } else {
        content.append(c);
      }
    }
  }

  private void escape(int start, StringBuilder content) {
    if (at >= text.length()) {
      throw invalid("Token \"" + text.substring(start) + "\" is invalid.");
    }
    int c = text.codePointAt(at);
    at += Character.charCount(c);
    switch (c) {
      case '"', '\\', '/' -> content.append((char) c);
      case 'b' -> content.append('\b');
      case 'f' -> content.append('\f');
      case 'n' -> content.append('\n');
      case 'r' -> content.append('\r');
      case 't' -> content.append('\t');
      case 'u' -> unicode(content);
      default -> throw invalid("Escape sequence \"\\" + Character.toString(c) + "\" is invalid.");
    }
  }

  private void unicode(StringBuilder content) {
    int code = hex();
    if (!unescape) {
      return;
    }
    if (code == 0 && !allowNul) {
      throw new SqlError(SqlState.UNTRANSLATABLE_CHARACTER, "unsupported Unicode escape sequence")
          .withDetail("\\u0000 cannot be converted to text.");
    }
    char unit = (char) code;
    if (Character.isLowSurrogate(unit)) {
      throw invalid("Unicode low surrogate must follow a high surrogate.");
    }
    content.append(unit);
    if (Character.isHighSurrogate(unit)) {
      if (!text.startsWith("\\u", at)) {
        throw invalid("Unicode low surrogate must follow a high surrogate.");
      }
      at += 2;
      char low = (char) hex();
      if (Character.isHighSurrogate(low)) {
        throw invalid("Unicode high surrogate must not follow a high surrogate.");
      }
      if (!Character.isLowSurrogate(low)) {
        throw invalid("Unicode low surrogate must follow a high surrogate.");
      }
      content.append(low);
    }
  }

  private int hex() {
    int code = 0;
    for (int i = 0; i < 4; i++) {
      int digit =
          at < text.length() && text.charAt(at) < 0x80 ? Character.digit(text.charAt(at), 16) : -1;
      if (digit < 0) {
        throw invalid("\"\\u\" must be followed by four hexadecimal digits.");
      }
      code = code << 4 | digit;
      at++;
    }
    return code;
  }
}
