package io.halcyon.sql.search;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.IntegerText;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The options of `ts_headline`.
///
/// @param shortWord a word of at most this many bytes does not end an excerpt
/// @param maxFragments 0 for one excerpt around the best match
/// @param all whether the whole document is shown
public record HeadlineOptions(
    int maxWords,
    int minWords,
    int shortWord,
    int maxFragments,
    boolean all,
    String start,
    String stop,
    String delimiter) {
  private static final Pattern OPTION =
      Pattern.compile(
          "[\\s,]*+(\\w++)\\s*+=\\s*+(?:\"((?:[^\"]++|\"\")*+)\"|E?'((?:[^']++|'')*+)'|([^\\s,]++))[\\s,]*+");

  private static final Set<String> TRUE = Set.of("1", "on", "true", "t", "y", "yes");

  /// @param text as in `MaxWords=10, StartSel="<em>"`
  /// @throws SqlError 22023 or 42601 if it is invalid
  public static HeadlineOptions of(String text) {
    Map<String, String> said = new HashMap<>();
    Matcher option = OPTION.matcher(text);
    for (int at = 0; at < text.length() && !text.isBlank(); at = option.end()) {
      if (!option.region(at, text.length()).lookingAt()) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR, "invalid parameter list format: \"%s\"".formatted(text));
      }
      said.put(option.group(1).toLowerCase(Locale.ROOT), value(option));
    }
    HeadlineOptions options =
        new HeadlineOptions(
            number(said.remove("maxwords"), 35),
            number(said.remove("minwords"), 15),
            number(said.remove("shortword"), 3),
            number(said.remove("maxfragments"), 0),
            TRUE.contains(String.valueOf(said.remove("highlightall")).toLowerCase(Locale.ROOT)),
            Objects.requireNonNullElse(said.remove("startsel"), "<b>"),
            Objects.requireNonNullElse(said.remove("stopsel"), "</b>"),
            Objects.requireNonNullElse(said.remove("fragmentdelimiter"), " ... "));
    require(
        said.isEmpty(),
        "unrecognized headline parameter: \"%s\"".formatted(String.join(", ", said.keySet())));
    if (!options.all) {
      require(options.minWords < options.maxWords, "MinWords should be less than MaxWords");
      require(options.minWords > 0, "MinWords should be positive");
      require(options.shortWord >= 0, "ShortWord should be >= 0");
      require(options.maxFragments >= 0, "MaxFragments should be >= 0");
    }
    return options;
  }

  private static String value(Matcher option) {
    if (option.group(2) != null) {
      return option.group(2).replace("\"\"", "\"");
    }
    return option.group(3) == null ? option.group(4) : option.group(3).replace("''", "'");
  }

  private static int number(@Nullable String text, int otherwise) {
    return text == null
        ? otherwise
        : (int) IntegerText.read(text, Integer.MIN_VALUE, Integer.MAX_VALUE, "integer");
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, message);
    }
  }
}
