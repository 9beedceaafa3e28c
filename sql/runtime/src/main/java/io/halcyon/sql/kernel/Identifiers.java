package io.halcyon.sql.kernel;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.text.scalar.Spaces;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses qualified names.
final class Identifiers {
  /// A quoted name and its closing quote, or a plain one; then the dot if another part follows.
  private static final Pattern PART =
      Pattern.compile(
          "\\s*+(?:\"(?<quoted>(?:[^\"]++|\"\")*+)(?<closed>\")?"
              + "|(?<plain>[a-zA-Z_\\P{ASCII}][\\w$\\P{ASCII}]*+))\\s*+(?<dot>\\.)?");

  private Identifiers() {}

  private static SqlError invalid(String text) {
    return Failures.invalidParameter("string is not a valid identifier: \"" + text + "\"");
  }

  /// Returns the parts of a name.
  ///
  /// @param strict whether nothing may follow it
  static List<String> parse(String text, boolean strict) {
    List<String> parts = new ArrayList<>();
    Matcher part = PART.matcher(text);
    int at = 0;
    do {
      if (!part.region(at, text.length()).lookingAt()) {
        throw missing(text, Spaces.skip(text, at), parts.isEmpty());
      }
      parts.add(name(part, text));
      at = part.end();
    } while (part.group("dot") != null);
    if (strict && at < text.length()) {
      throw invalid(text);
    }
    return parts;
  }

  private static String name(Matcher part, String text) {
    String quoted = part.group("quoted");
    if (quoted == null) {
      return part.group("plain").toLowerCase(Locale.ROOT);
    }
    if (part.group("closed") == null) {
      throw invalid(text).withDetail("String has unclosed double quotes.");
    }
    if (quoted.isEmpty()) {
      throw invalid(text).withDetail("Quoted identifier must not be empty.");
    }
    return quoted.replace("\"\"", "\"");
  }

  private static SqlError missing(String text, int at, boolean first) {
    if (at < text.length() && text.charAt(at) == '.') {
      return invalid(text).withDetail("No valid identifier before \".\".");
    }
    return first ? invalid(text) : invalid(text).withDetail("No valid identifier after \".\".");
  }
}
