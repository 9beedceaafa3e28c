package io.halcyon.cli.sql;

import io.halcyon.cli.sql.SqlLexer.Token;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The variables of `\set`, which statements and commands use as `:name`, `:'name'` (a string) and
/// `:"name"` (an identifier). Not thread-safe.
final class Variables {
  static final String ON_ERROR_STOP = "ON_ERROR_STOP";
  static final String QUIET = "QUIET";

  /// Switches of psql that change what a script does, with the only state that they have here.
  private static final Map<String, Boolean> FIXED =
      Map.of(
          "AUTOCOMMIT", true, "ON_ERROR_ROLLBACK", false, "SINGLELINE", false, "SINGLESTEP", false);

  private static final List<String> DISPLAY =
      List.of("ECHO", "ECHO_HIDDEN", "VERBOSITY", "SHOW_CONTEXT");

  private final SortedMap<String, String> values = new TreeMap<>();

  /// Returns whether a variable changes what psql prints, and has no such effect here.
  static boolean isDisplayOption(String name) {
    return DISPLAY.contains(name);
  }

  /// @throws IllegalArgumentException if it is a switch that cannot have this value
  void set(String name, String value) {
    if (!name.matches("[\\p{L}\\p{N}_]+")) {
      throw new IllegalArgumentException("invalid variable name \"" + name + "\"");
    }
    Boolean fixed = FIXED.get(name);
    if (fixed != null && (value.equalsIgnoreCase("interactive") || isOn(name, value) != fixed)) {
      throw new IllegalArgumentException(name + " can only be " + (fixed ? "on" : "off"));
    }
    if (name.equals(ON_ERROR_STOP) || name.equals(QUIET)) {
      boolean _ = isOn(name, value);
    }
    values.put(name, value);
  }

  void unset(String name) {
    if (FIXED.containsKey(name)) {
      set(name, "off");
    }
    values.remove(name);
  }

  SortedMap<String, String> all() {
    return Collections.unmodifiableSortedMap(values);
  }

  /// Returns the state of a switch; one that is not set is off.
  boolean isOn(String name) {
    return isOn(name, values.getOrDefault(name, "off"));
  }

  /// Returns what a token after a colon stands for; null unless it names a variable.
  @Nullable String substitute(Token token) {
    String value = values.get(token.unquoted());
    if (value == null) {
      return null;
    }
    String quote = token.text().substring(0, 1);
    return "'\"".contains(quote) ? quote + value.replace(quote, quote + quote) + quote : value;
  }

  /// @throws IllegalArgumentException if the value is no truth value
  static boolean isOn(String name, String value) {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "", "on", "1", "t", "true", "y", "yes" -> true;
      case "off", "0", "f", "false", "n", "no" -> false;
      default ->
          throw new IllegalArgumentException(name + " must be on or off, not \"" + value + "\"");
    };
  }
}
