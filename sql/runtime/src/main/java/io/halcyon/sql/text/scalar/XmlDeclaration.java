package io.halcyon.sql.text.scalar;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The declaration with which an XML value may begin. Its encoding is ignored, because the value
/// has already been decoded.
///
/// @param version null if there is no declaration
/// @param standalone null if it is not declared
/// @param length the number of characters that it takes
record XmlDeclaration(@Nullable String version, @Nullable Boolean standalone, int length) {
  private static final Pattern FORM =
      Pattern.compile(
          "<\\?xml\\s++version\\s*+=\\s*+([\"'])(?<version>[^\"']*+)\\1"
              + "(?:\\s++encoding\\s*+=\\s*+([\"'])[^\"']*+\\3)?"
              + "(?:\\s++standalone\\s*+=\\s*+([\"'])(?<standalone>yes|no)\\4)?\\s*+\\?>");

  static XmlDeclaration of(String text) {
    Matcher found = FORM.matcher(text);
    if (!found.lookingAt()) {
      return new XmlDeclaration(null, null, 0);
    }
    String standalone = found.group("standalone");
    return new XmlDeclaration(
        found.group("version"),
        standalone == null ? null : Boolean.valueOf(standalone.equals("yes")),
        found.end());
  }

  /// Returns what holds for the concatenation of two values.
  XmlDeclaration commonWith(XmlDeclaration other) {
    return new XmlDeclaration(
        Objects.equals(version, other.version) ? version : null,
        (standalone == null || other.standalone == null)
            ? null
            : Boolean.valueOf(standalone && other.standalone),
        0);
  }

  /// Returns the canonical text; empty if it would state only the defaults.
  String text() {
    String stated = Objects.requireNonNullElse(version, "1.0");
    if (standalone == null) {
      return stated.equals("1.0") ? "" : "<?xml version=\"%s\"?>".formatted(stated);
    }
    return "<?xml version=\"%s\" standalone=\"%s\"?>".formatted(stated, standalone ? "yes" : "no");
  }
}
