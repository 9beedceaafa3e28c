package io.halcyon.sql.search;

import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.search.Tokenizer.Token;
import io.halcyon.sql.value.LetterCase;
import io.halcyon.sql.value.TsVector;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A text search configuration, which turns a text into lexemes. It offers each token to the
/// dictionaries of its type in turn, until one recognizes it. **Indexes store the lexemes, so they
/// must not change.** Thread-safe.
public final class Configuration {
  /// The setting that names the default configuration.
  public static final String SETTING = "default_text_search_config";

  /// Only converts to lower case.
  public static final Configuration SIMPLE = ofWords(Dictionary.SIMPLE, Dictionary.SIMPLE);

  public static final Configuration ENGLISH = of(Language.ENGLISH);

  private final Map<TokenType, List<Dictionary>> mappings = new EnumMap<>(TokenType.class);

  /// The result for one token.
  ///
  /// @param consulted the position of the dictionary that recognized it; -1 if none did
  /// @param lexeme as {@link Dictionary#lexeme}
  public record Analysis(TokenType type, String token, int consulted, @Nullable String lexeme) {}

  public Configuration(Map<TokenType, List<Dictionary>> mappings) {
    this.mappings.putAll(mappings);
  }

  /// Returns the built-in configuration of a language. Russian texts have English words in ASCII.
  public static Configuration of(Language language) {
    return ofWords(
        Dictionary.of(language == Language.RUSSIAN ? Language.ENGLISH : language),
        Dictionary.of(language));
  }

  private static Configuration ofWords(Dictionary ascii, Dictionary other) {
    Map<TokenType, List<Dictionary>> mappings = new EnumMap<>(TokenType.class);
    for (TokenType type : TokenType.values()) {
      if (!type.isMarkup()) {
        mappings.put(
            type, List.of(type.isAsciiWord() ? ascii : type.isWord() ? other : Dictionary.SIMPLE));
      }
    }
    return new Configuration(mappings);
  }

  public List<Dictionary> dictionariesOf(TokenType type) {
    return mappings.getOrDefault(type, List.of());
  }

  /// Returns the definition as a text for shards, which have no catalog.
  public String encoded() {
    return mappings.entrySet().stream()
        .flatMap(each ->
            each.getValue().stream()
                .map(dictionary -> each.getKey().name() + "=" + dictionary.encoded()))
        .collect(Collectors.joining(" "));
  }

  /// Reads the result of {@link #encoded}.
  public static Configuration decoded(String text) {
    Map<TokenType, List<Dictionary>> mappings = new EnumMap<>(TokenType.class);
    for (String mapping : text.split(" ", -1)) {
      int sign = mapping.indexOf('=');
      if (sign > 0) {
        mappings
            .computeIfAbsent(TokenType.valueOf(mapping.substring(0, sign)), _ -> new ArrayList<>())
            .add(Dictionary.decoded(mapping.substring(sign + 1)));
      }
    }
    return new Configuration(mappings);
  }

  /// Returns the vector of a document.
  public TsVector vector(String text) {
    return vector(List.of(text));
  }

  /// Returns the vector of several texts. No phrase matches across two of them.
  public TsVector vector(List<String> texts) {
    return vector(texts, 1);
  }

  /// @param gap the number of positions skipped between two texts
  public TsVector vector(List<String> texts, int gap) {
    TsVector.Builder vector = new TsVector.Builder();
    int passed = 0;
    for (String text : texts) {
      int before = passed;
      int words =
          lexemes(
              text,
              (lexeme, position) ->
                  vector.add(lexeme, List.of(new TsVector.Place(before + position, 0))));
      passed = Math.min(TsVector.POSITION_MAX, passed + words + (words > 0 ? gap : 0));
    }
    return vector.build();
  }

  /// Passes the lexemes of a text and their positions to `taker`, and returns the word count.
  int lexemes(String text, ObjIntConsumer<String> taker) {
    int[] position = {0};
    Tokenizer.forEach(
        text,
        token -> {
          String lexeme = lexeme(token);
          if (lexeme != null) {
            position[0]++;
            if (!lexeme.equals(Dictionary.STOP_WORD)) {
              taker.accept(lexeme, position[0]);
            }
          }
        });
    return position[0];
  }

  /// Returns a token's lexeme, {@link Dictionary#STOP_WORD}, or null if the token occupies no
  /// position.
  @Nullable String lexeme(Token token) {
    String text = token.text();
    List<Dictionary> dictionaries = dictionariesOf(mappedType(token));
    if (dictionaries.isEmpty() || isTooLong(text)) {
      return null;
    }
    for (Dictionary dictionary : dictionaries) {
      String lexeme = dictionary.lexeme(text);
      if (lexeme != null && dictionary.template() != Dictionary.Template.UNACCENT) {
        return lexeme;
      }
      if (lexeme != null) {
        text = lexeme;
        if (isTooLong(text)) {
          return null;
        }
      }
    }
    return null;
  }

  /// The Russian configuration has always given a word to the English stemmer if its lower case is
  /// ASCII, as that of `İ` is.
  private TokenType mappedType(Token token) {
    List<Dictionary> own = dictionariesOf(token.type());
    boolean russian =
        token.type().isWord() && own.size() == 1 && own.getFirst().stemmer() == Language.RUSSIAN;
    return russian && LetterCase.isAscii(LetterCase.lower(token.text()))
        ? TokenType.ASCIIWORD
        : token.type();
  }

  private static boolean isTooLong(String word) {
    return word.length() > TsVector.LEXEME_BYTES_MAX / 4
        && LetterCase.lower(word).getBytes(StandardCharsets.UTF_8).length
            > TsVector.LEXEME_BYTES_MAX;
  }

  /// Returns each token of a text with the first dictionary that recognizes it, as `ts_debug` does.
  public List<Analysis> analyze(String text) {
    List<Analysis> all = new ArrayList<>();
    Tokenizer.forEach(
        text,
        token -> {
          ValueLimit.requireParts(2L * all.size());
          all.add(analyze(token));
        });
    return all;
  }

  private Analysis analyze(Token token) {
    List<Dictionary> dictionaries = dictionariesOf(token.type());
    for (int i = 0; i < dictionaries.size(); i++) {
      String lexeme = dictionaries.get(i).lexeme(token.text());
      if (lexeme != null) {
        return new Analysis(token.type(), token.text(), i, lexeme);
      }
    }
    return new Analysis(token.type(), token.text(), -1, null);
  }
}
