package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.text.scalar.Spaces;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `format`, whose specifiers are `%[position$][-][width]type` (PostgreSQL manual, 9.4.1). Used
/// once.
final class Format {
  private final String format;
  private final List<@Nullable String> arguments;
  private final SessionContext session;
  private final StringBuilder result = new StringBuilder();
  private int at;
  private int next;

  private Format(String format, List<@Nullable String> arguments, SessionContext session) {
    this.format = format;
    this.arguments = arguments;
    this.session = session;
  }

  /// @param arguments their texts; null for NULL
  static String apply(String format, List<@Nullable String> arguments, SessionContext session) {
    return new Format(format, arguments, session).run();
  }

  private String run() {
    while (at < format.length()) {
      char c = format.charAt(at++);
      if (c != '%') {
        result.append(c);
      } else if (peek() == '%') {
        at++;
        result.append('%');
      } else {
        specifier();
      }
    }
    return result.toString();
  }

  private char peek() {
    if (at >= format.length()) {
      throw Failures.invalidParameter("unterminated format() type specifier")
          .withHint("For a single \"%\" use \"%%\".");
    }
    return format.charAt(at);
  }

  private void specifier() {
    int position = position();
    boolean left = false;
    while (accept('-')) {
      left = true;
    }
    long width = accept('*') ? widthFromArgument() : Math.max(0, digits());
    char type = type();
    append(converted(type, argument(position)), Math.abs(width), left || width < 0);
  }

  /// Reads `n$` if that is next; returns -1 otherwise.
  private int position() {
    int start = at;
    int position = digits();
    if (position < 0 || !accept('$')) {
      at = start;
      return -1;
    }
    if (position == 0) {
      throw Failures.invalidParameter(
          "format specifies argument 0, but arguments are numbered from 1");
    }
    return position;
  }

  private int widthFromArgument() {
    int position = position();
    if (position < 0 && Spaces.isDigit(peek())) {
      throw Failures.invalidParameter("width argument position must be ended by \"$\"");
    }
    String given = argument(position);
    return given == null
        ? 0
        : (Integer) TextFormats.read(Types.INT4, -1, given, SessionContext.FOR_TEXTS);
  }

  private char type() {
    char type = peek();
    if (!accept('s') && !accept('I') && !accept('L')) {
      throw Failures.invalidParameter("unrecognized format() type specifier \"" + type + "\"")
          .withHint("For a single \"%\" use \"%%\".");
    }
    return type;
  }

  private boolean accept(char wanted) {
    boolean found = peek() == wanted;
    at += found ? 1 : 0;
    return found;
  }

  private int digits() {
    int start = at;
    int value = 0;
    while (Spaces.isDigit(peek())) {
      value = (int) Math.min(value * 10L + format.charAt(at++) - '0', Integer.MAX_VALUE);
    }
    return at == start ? -1 : value;
  }

  /// @param position counted from 1; -1 for the next
  private @Nullable String argument(int position) {
    int index = position > 0 ? position - 1 : next;
    next = index + 1;
    if (index >= arguments.size()) {
      throw Failures.invalidParameter("too few arguments for format()");
    }
    return arguments.get(index);
  }

  private String converted(char type, @Nullable String value) {
    if (value == null) {
      return switch (type) {
        case 's' -> "";
        case 'L' -> "NULL";
        default ->
            throw new SqlError(
                SqlState.NULL_VALUE_NOT_ALLOWED,
                "null values cannot be formatted as an SQL identifier");
      };
    }
    return switch (type) {
      case 's' -> value;
      case 'L' -> FormatFunctions.quoteLiteral(value);
      default -> FormatFunctions.quoteIdentifier(value, session);
    };
  }

  private void append(String text, long width, boolean left) {
    ValueLimit.require(result.length() + Math.max(width, text.length()));
    String padding = " ".repeat(Math.max(0, (int) width - Strings.length(text)));
    result.append(left ? text + padding : padding + text);
  }
}
