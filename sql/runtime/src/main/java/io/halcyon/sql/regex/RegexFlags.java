package io.halcyon.sql.regex;

/// The options for parsing and matching an expression.
///
/// @param newlineStops whether `.` and negated brackets exclude newlines
/// @param newlineAnchors whether `^` and `$` match at newlines
/// @param expanded whether whitespace and comments in the expression are ignored
/// @param literal whether the expression is a literal string
public record RegexFlags(
    boolean ignoreCase,
    boolean newlineStops,
    boolean newlineAnchors,
    boolean expanded,
    boolean literal) {
  public static final RegexFlags NONE = new RegexFlags(false, false, false, false, false);

  /// Returns the flags with an option letter applied, or null if the letter is unknown.
  public @org.jspecify.annotations.Nullable RegexFlags with(char letter) {
    return switch (letter) {
      case 'i' -> new RegexFlags(true, newlineStops, newlineAnchors, expanded, literal);
      case 'c' -> new RegexFlags(false, newlineStops, newlineAnchors, expanded, literal);
      case 'm', 'n' -> new RegexFlags(ignoreCase, true, true, expanded, literal);
      case 'p' -> new RegexFlags(ignoreCase, true, false, expanded, literal);
      case 'w' -> new RegexFlags(ignoreCase, false, true, expanded, literal);
      case 's' -> new RegexFlags(ignoreCase, false, false, expanded, literal);
      case 'x' -> new RegexFlags(ignoreCase, newlineStops, newlineAnchors, true, literal);
      case 't' -> new RegexFlags(ignoreCase, newlineStops, newlineAnchors, false, literal);
      case 'q' -> new RegexFlags(ignoreCase, newlineStops, newlineAnchors, expanded, true);
      case 'e' -> this;
      default -> null;
    };
  }
}
