package io.halcyon.cli.output;

import java.util.function.IntPredicate;

/// Escapes control characters, so that user-supplied text cannot split a line or inject terminal
/// escape sequences.
public final class ControlCharacters {
  private ControlCharacters() {}

  /// Returns text as one line: line breaks and tabs as `\n`, `\r` and `\t`, other control
  /// characters like `\x1B`.
  public static String oneLine(String text) {
    return escaped(text, ControlCharacters::isControl, false);
  }

  /// Escapes a message that may have several lines. Continuation lines are indented, so that they
  /// cannot be mistaken for separate messages.
  public static String indented(String text) {
    return escaped(text, c -> c != '\n' && isControl(c), false).replace("\n", "\n    ");
  }

  /// Returns equivalent JSON in which the control characters that JSON allows are escaped too.
  static String inJson(String json) {
    return escaped(json, c -> c >= ' ' && isControl(c), true);
  }

  /// Returns the escape of a control character. For those that JSON allows in a string it is JSON's
  /// own, so that escaped JSON keeps its meaning.
  static String escape(char c) {
    return switch (c) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> c < ' ' ? hex(c) : "\\u%04X".formatted((int) c);
    };
  }

  private static String hex(char c) {
    return "\\x%02X".formatted((int) c);
  }

  private static boolean isControl(int c) {
    // Some log viewers break lines at Unicode's line and paragraph separators.
    return Character.isISOControl(c) || c == 0x2028 || c == 0x2029;
  }

  private static String escaped(String text, IntPredicate unsafe, boolean json) {
    if (text.chars().noneMatch(unsafe)) {
      return text;
    }
    StringBuilder shown = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (!unsafe.test(c)) {
        shown.append(c);
      } else {
        shown.append(json || c < ' ' || c > 0xFF ? escape(c) : hex(c));
      }
    }
    return shown.toString();
  }
}
