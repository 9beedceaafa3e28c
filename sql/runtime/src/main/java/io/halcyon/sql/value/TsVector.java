package io.halcyon.sql.value;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A `tsvector`: the distinct lexemes of a document, in code point order. Immutable.
public record TsVector(List<Lexeme> lexemes) implements Comparable<TsVector> {
  public static final TsVector EMPTY = new TsVector(List.of());

  /// The greatest position. Later words are clamped to it.
  public static final int POSITION_MAX = (1 << 14) - 1;

  /// The maximum length of a lexeme, in bytes.
  public static final int LEXEME_BYTES_MAX = 2_046;

  private static final int PLACES_MAX = 256;
  private static final int BYTES_MAX = (1 << 20) - 1;
  private static final Comparator<Lexeme> BY_TEXT = (a, b) -> Order.strings(a.text(), b.text());

  /// One occurrence of a lexeme.
  ///
  /// @param position from 1
  /// @param weight from 0 for D to 3 for A
  public record Place(int position, int weight) {
    /// Reads the 16 bits that PostgreSQL sends.
    public static Place of(int packed) {
      return new Place(packed & POSITION_MAX, packed >> 14 & 3);
    }

    public int packed() {
      return weight << 14 | position;
    }
  }

  /// @param places ascending; none if they were stripped
  public record Lexeme(String text, List<Place> places) {}

  /// Builds a vector from lexemes in any order. Not thread-safe.
  public static final class Builder {
    private final Map<String, List<Place>> lexemes = new HashMap<>();
    private long bytes;

    /// @throws SqlError 54000 if the lexeme or the whole vector is too long
    public void add(String text, List<Place> places) {
      List<Place> known = lexemes.get(text);
      if (known == null) {
        known = new ArrayList<>(places.size());
        lexemes.put(text, known);
        bytes += requireShort(text);
      }
      for (Place place : places) {
        bytes += put(known, new Place(Math.min(place.position(), POSITION_MAX), place.weight()));
      }
      ValueLimit.requireParts(4L * lexemes.size() + bytes / 4);
      if (bytes > BYTES_MAX) {
        throw new SqlError(
            SqlState.PROGRAM_LIMIT_EXCEEDED,
            "string is too long for tsvector (max %d bytes)".formatted(BYTES_MAX));
      }
    }

    /// Adds an occurrence, keeping the lowest positions, each with its greatest weight. Returns the
    /// growth in bytes.
    private static int put(List<Place> known, Place place) {
      int at =
          known.isEmpty() || known.getLast().position() < place.position()
              ? -known.size() - 1
              : Collections.binarySearch(known, place, Comparator.comparingInt(Place::position));
      if (at >= 0) {
        known.set(at, known.get(at).weight() < place.weight() ? place : known.get(at));
        return 0;
      }
      known.add(-at - 1, place);
      if (known.size() > PLACES_MAX) {
        known.removeLast();
        return 0;
      }
      return Short.BYTES;
    }

    public TsVector build() {
      List<Lexeme> all = new ArrayList<>(lexemes.size());
      lexemes.forEach((text, places) -> all.add(new Lexeme(text, List.copyOf(places))));
      all.sort(BY_TEXT);
      return new TsVector(all);
    }
  }

  public TsVector {
    lexemes = List.copyOf(lexemes);
  }

  /// Checks the length of a lexeme, and returns it in bytes.
  public static int requireShort(String text) {
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > LEXEME_BYTES_MAX) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "word is too long (%d bytes, max %d bytes)".formatted(bytes, LEXEME_BYTES_MAX));
    }
    return bytes;
  }

  /// Returns the weight of a letter from A to D, in either case; -1 for any other.
  public static int weight(int letter) {
    return "DCBA".indexOf(Character.toUpperCase(letter));
  }

  public static char letter(int weight) {
    return "DCBA".charAt(weight);
  }

  /// Returns the lexemes that a query term matches, ignoring weights.
  public List<Lexeme> meantBy(TsQuery.Term term) {
    int found = Collections.binarySearch(lexemes, new Lexeme(term.lexeme(), List.of()), BY_TEXT);
    int from = found < 0 ? -found - 1 : found;
    int to = from;
    while (to < lexemes.size() && term.means(lexemes.get(to).text())) {
      to++;
    }
    return lexemes.subList(from, to);
  }

  /// Returns the number of occurrences. A stripped lexeme counts as one.
  public int words() {
    return lexemes.stream().mapToInt(each -> Math.max(1, each.places().size())).sum();
  }

  /// Returns the concatenation with another document.
  public TsVector followedBy(TsVector other) {
    int last =
        lexemes.stream()
            .flatMap(each -> each.places().stream())
            .mapToInt(Place::position)
            .max()
            .orElse(0);
    Builder both = new Builder();
    lexemes.forEach(each -> both.add(each.text(), each.places()));
    for (Lexeme each : other.lexemes) {
      both.add(
          each.text(),
          Lists.map(each.places(), at -> new Place(last + at.position(), at.weight())));
    }
    return both.build();
  }

  /// Returns a copy with new occurrences for each lexeme. A lexeme is removed if `places` returns
  /// null for it.
  public TsVector placed(Function<Lexeme, @Nullable List<Place>> places) {
    List<Lexeme> left = new ArrayList<>();
    for (Lexeme each : lexemes) {
      List<Place> now = places.apply(each);
      if (now != null) {
        left.add(new Lexeme(each.text(), now));
      }
    }
    return new TsVector(left);
  }

  /// An arbitrary order that is consistent with equality. It differs from PostgreSQL's.
  @Override
  public int compareTo(TsVector other) {
    return Order.strings(toString(), other.toString());
  }

  @Override
  public String toString() {
    return SearchText.write(this);
  }
}
