package io.halcyon.sql.search;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.search.Tokenizer.Kind;
import io.halcyon.sql.search.Tokenizer.Token;
import io.halcyon.sql.value.LetterCase;
import io.halcyon.sql.value.TsVector;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.tartarus.snowball.SnowballStemmer;
import org.tartarus.snowball.ext.DanishStemmer;
import org.tartarus.snowball.ext.DutchStemmer;
import org.tartarus.snowball.ext.EnglishStemmer;
import org.tartarus.snowball.ext.FinnishStemmer;
import org.tartarus.snowball.ext.FrenchStemmer;
import org.tartarus.snowball.ext.GermanStemmer;
import org.tartarus.snowball.ext.HungarianStemmer;
import org.tartarus.snowball.ext.ItalianStemmer;
import org.tartarus.snowball.ext.NorwegianStemmer;
import org.tartarus.snowball.ext.PortugueseStemmer;
import org.tartarus.snowball.ext.RussianStemmer;
import org.tartarus.snowball.ext.SpanishStemmer;
import org.tartarus.snowball.ext.SwedishStemmer;

/// A text search configuration, which turns the words of a language into lexemes. It drops stop
/// words and stems the others with Snowball (Porter, "Snowball: a language for stemming
/// algorithms", 2001). **Indexes store the lexemes, and columns the OIDs: neither may change.**
/// Thread-safe.
public enum Configuration {
  /// Only converts to lower case.
  SIMPLE(3_748, null),
  DANISH(13001, DanishStemmer::new),
  DUTCH(13002, DutchStemmer::new),
  ENGLISH(13003, EnglishStemmer::new),
  FINNISH(13004, FinnishStemmer::new),
  FRENCH(13005, FrenchStemmer::new),
  GERMAN(13006, GermanStemmer::new),
  HUNGARIAN(13007, HungarianStemmer::new),
  ITALIAN(13008, ItalianStemmer::new),
  NORWEGIAN(13009, NorwegianStemmer::new),
  PORTUGUESE(13010, PortugueseStemmer::new),
  RUSSIAN(13011, RussianStemmer::new),
  SPANISH(13012, SpanishStemmer::new),
  SWEDISH(13013, SwedishStemmer::new);

  /// The setting that names the default configuration.
  public static final String SETTING = "default_text_search_config";

  /// Longer words belong to no language and are not stemmed.
  private static final int STEMMED_MAX = 1_000;

  private static final Map<Configuration, Set<String>> STOP_WORDS = new ConcurrentHashMap<>();

  private final long oid;

  @SuppressWarnings("ImmutableEnumChecker") // a constructor
  private final @Nullable Supplier<SnowballStemmer> stemmers;

  Configuration(long oid, @Nullable Supplier<SnowballStemmer> stemmers) {
    this.oid = oid;
    this.stemmers = stemmers;
  }

  public long oid() {
    return oid;
  }

  public String sqlName() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<Configuration> find(long oid) {
    return Arrays.stream(values()).filter(each -> each.oid == oid).findAny();
  }

  /// @throws SqlError 42704 if there is none
  public static Configuration of(long oid) {
    return find(oid).orElseThrow(() -> missing(Long.toString(oid)));
  }

  /// @param name as in SQL, with or without `pg_catalog`
  /// @throws SqlError 42704 if there is none
  public static Configuration named(String name) {
    List<String> parts = QuotedName.parts(name);
    boolean own = parts.size() == 1 || parts.getFirst().equals("pg_catalog");
    return Arrays.stream(values())
        .filter(each -> own && each.sqlName().equals(parts.getLast()))
        .findAny()
        .orElseThrow(() -> missing(name));
  }

  private static SqlError missing(String name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT,
        "text search configuration \"%s\" does not exist".formatted(name));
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
          if (counts(token)) {
            position[0]++;
            String lexeme = lexeme(token);
            if (lexeme != null) {
              taker.accept(lexeme, position[0]);
            }
          }
        });
    return position[0];
  }

  /// Returns whether a token occupies a position.
  static boolean counts(Token token) {
    return token.kind().isIndexed()
        && (token.text().length() <= TsVector.LEXEME_BYTES_MAX / 4
            || LetterCase.lower(token.text()).getBytes(StandardCharsets.UTF_8).length
                <= TsVector.LEXEME_BYTES_MAX);
  }

  /// Returns the lexeme of a token that {@link #counts}; null for a stop word.
  @Nullable String lexeme(Token token) {
    String word = LetterCase.lower(token.text());
    boolean ofLanguage = token.kind() == Kind.WORD || token.kind() == Kind.COMPOUND;
    if (stemmers == null || !ofLanguage || word.length() > STEMMED_MAX) {
      return word;
    }
    if (this == RUSSIAN && word.chars().allMatch(each -> each < 0x80)) {
      return ENGLISH.lexeme(token);
    }
    if (STOP_WORDS.computeIfAbsent(this, Configuration::stopWords).contains(word)) {
      return null;
    }
    SnowballStemmer stemmer = stemmers.get();
    stemmer.setCurrent(word);
    var _ = stemmer.stem();
    return stemmer.getCurrent().isEmpty() ? word : stemmer.getCurrent();
  }

  /// Snowball's lists have one or more words on each line, and comments after a `|`.
  private Set<String> stopWords() {
    String path = "/org/apache/lucene/analysis/snowball/" + sqlName() + "_stop.txt";
    Set<String> words = new HashSet<>();
    try (InputStream in = SnowballStemmer.class.getResourceAsStream(path)) {
      String list =
          new String(Objects.requireNonNull(in, path).readAllBytes(), StandardCharsets.UTF_8);
      words.addAll(List.of(list.replaceAll("\\|.*", "").strip().split("\\s+")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (String word : departures().split(" ")) {
      if (!words.remove(word)) {
        words.add(word);
      }
    }
    return words;
  }

  /// Returns the stop words in which PostgreSQL's list and Snowball's differ. Dumps contain vectors
  /// that were built with PostgreSQL's list.
  private String departures() {
    return switch (this) {
      case ENGLISH -> "can cannot could don just now ought s t will would";
      case FINNISH -> "tallä tuota tuotä tällä";
      case FRENCH ->
          "as aura auras avions ayante ayantes ayants ceci cela celà cet cette est fût ici ils les"
              + " leurs quel quelle quelles quels sans soi sommes son étante étantes étants été étés";
      case RUSSIAN -> "говорил жизнь кажется сегодня сказал сказала сказать человек";
      case SPANISH ->
          "sentid sentida sentidas sentido sentidos sido siendo siente sintiendo vosotras vosotros"
              + " vosostras vosostros";
      case SWEDISH -> "sitt sitta";
      default -> "";
    };
  }
}
