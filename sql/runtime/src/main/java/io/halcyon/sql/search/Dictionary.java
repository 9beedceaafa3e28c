package io.halcyon.sql.search;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.BooleanText;
import io.halcyon.sql.value.LetterCase;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A text search dictionary, which normalizes one token (PostgreSQL's manual, section 12.6).
///
/// @param stemmer null unless the template is `snowball`
/// @param stopWords null if it has none
/// @param accepts whether a `simple` dictionary recognizes other words than its stop words
public record Dictionary(
    Template template, @Nullable Language stemmer, @Nullable Language stopWords, boolean accepts) {
  /// The result for a stop word.
  public static final String STOP_WORD = "";

  public static final Dictionary SIMPLE = new Dictionary(Template.SIMPLE, null, null, true);

  /// The algorithm of a dictionary. Dictionaries store its name.
  public enum Template {
    /// Converts to lower case.
    SIMPLE(3_727),
    SNOWBALL(13_100),
    /// Removes accents, and passes the result to the next dictionary.
    UNACCENT(15_208);

    private final int oid;

    Template(int oid) {
      this.oid = oid;
    }

    public int oid() {
      return oid;
    }

    public String sqlName() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// An option of `CREATE TEXT SEARCH DICTIONARY`.
  public record Parameter(String name, String value) {}

  static Dictionary of(Language language) {
    return new Dictionary(Template.SNOWBALL, language, language, true);
  }

  /// @throws SqlError 22023 if the template does not take these parameters, 0A000 if they name a
  ///   language or a file that is not built in
  public static Dictionary of(Template template, List<Parameter> parameters) {
    Map<String, String> given = new HashMap<>();
    for (Parameter each : parameters) {
      if (given.put(each.name(), each.value()) != null) {
        throw invalid("multiple %s parameters".formatted(each.name()));
      }
    }
    Dictionary dictionary =
        switch (template) {
          case SIMPLE ->
              new Dictionary(
                  template,
                  null,
                  stopWords(given.remove("stopwords")),
                  BooleanText.read(Objects.requireNonNullElse(given.remove("accept"), "true")));
          case SNOWBALL ->
              new Dictionary(
                  template,
                  language(required(given.remove("language"), "Language"), "the Snowball stemmer"),
                  stopWords(given.remove("stopwords")),
                  true);
          case UNACCENT -> {
            String rules = required(given.remove("rules"), "Rules");
            if (!rules.equals("unaccent")) {
              throw SqlError.unsupported("the rules file \"%s\"".formatted(rules))
                  .withHint("Only the rules \"unaccent\" are built in.");
            }
            yield new Dictionary(template, null, null, true);
          }
        };
    if (!given.isEmpty()) {
      throw invalid(
          "unrecognized %s parameter: \"%s\""
              .formatted(
                  switch (template) {
                    case SIMPLE -> "simple dictionary";
                    case SNOWBALL -> "Snowball";
                    case UNACCENT -> "Unaccent";
                  },
                  Collections.min(given.keySet())));
    }
    return dictionary;
  }

  private static String required(@Nullable String value, String name) {
    if (value == null) {
      throw invalid("missing %s parameter".formatted(name));
    }
    return value;
  }

  private static @Nullable Language stopWords(@Nullable String name) {
    return name == null || name.isEmpty() ? null : language(name, "the stop word file");
  }

  private static Language language(String name, String what) {
    return Language.named(name.toLowerCase(Locale.ROOT))
        .orElseThrow(() ->
            SqlError.unsupported("%s \"%s\"".formatted(what, name))
                .withHint("The languages in pg_ts_config are built in."));
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_PARAMETER_VALUE, message);
  }

  /// Returns the lexeme of a token, {@link #STOP_WORD}, or null if the token is not recognized.
  public @Nullable String lexeme(String token) {
    if (template == Template.UNACCENT) {
      String plain = Unaccent.apply(token);
      return plain.equals(token) ? null : plain;
    }
    String word = LetterCase.lower(token);
    if (word.isEmpty() || (stopWords != null && stopWords.isStopWord(word))) {
      return STOP_WORD;
    }
    if (stemmer != null && word.length() <= Language.STEMMED_MAX) {
      return stemmer.stem(word);
    }
    return accepts ? word : null;
  }

  String encoded() {
    return "%s/%s/%s/%s".formatted(template.name(), stemmer, stopWords, accepts);
  }

  static Dictionary decoded(String text) {
    String[] parts = text.split("/", -1);
    return new Dictionary(
        Template.valueOf(parts[0]),
        parts[1].equals("null") ? null : Language.valueOf(parts[1]),
        parts[2].equals("null") ? null : Language.valueOf(parts[2]),
        Boolean.parseBoolean(parts[3]));
  }
}
