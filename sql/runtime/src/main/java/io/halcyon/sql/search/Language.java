package io.halcyon.sql.search;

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
import java.util.concurrent.atomic.AtomicReferenceArray;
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

/// A language with its stop words and its Snowball stemmer (Porter, "Snowball: a language for
/// stemming algorithms", 2001). **Indexes store the stems, and columns the OIDs: neither may
/// change.** Thread-safe.
public enum Language {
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

  /// Longer words belong to no language and are not stemmed.
  static final int STEMMED_MAX = 1_000;

  private static final Map<Language, Set<String>> STOP_WORDS = new ConcurrentHashMap<>();

  /// A direct-mapped cache of recent stems: a few thousand words make up most of any text.
  private static final AtomicReferenceArray<@Nullable Stem> STEMS =
      new AtomicReferenceArray<>(1 << 13);

  private static final int CACHED_LENGTH_MAX = 24;

  private record Stem(Language language, String word, String stem) {}

  private final int configurationOid;

  @SuppressWarnings("ImmutableEnumChecker") // a constructor
  private final Supplier<SnowballStemmer> stemmers;

  Language(int configurationOid, Supplier<SnowballStemmer> stemmers) {
    this.configurationOid = configurationOid;
    this.stemmers = stemmers;
  }

  /// Returns the OID of the language's built-in configuration.
  public int configurationOid() {
    return configurationOid;
  }

  public String sqlName() {
    return name().toLowerCase(Locale.ROOT);
  }

  static Optional<Language> named(String name) {
    return Arrays.stream(values()).filter(each -> each.sqlName().equals(name)).findAny();
  }

  boolean isStopWord(String word) {
    return STOP_WORDS.computeIfAbsent(this, Language::stopWords).contains(word);
  }

  String stem(String word) {
    int slot = (word.hashCode() * 31 + configurationOid) & (STEMS.length() - 1);
    Stem known = STEMS.get(slot);
    if (known != null && known.language() == this && known.word().equals(word)) {
      return known.stem();
    }
    SnowballStemmer stemmer = stemmers.get();
    stemmer.setCurrent(word);
    var _ = stemmer.stem();
    String stem = stemmer.getCurrent().isEmpty() ? word : stemmer.getCurrent();
    if (word.length() <= CACHED_LENGTH_MAX) {
      STEMS.lazySet(slot, new Stem(this, word, stem));
    }
    return stem;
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
