package io.halcyon.sql.text;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.ValueLimit;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.LongConsumer;

/// Extracts trigrams as PostgreSQL's `pg_trgm` defines them (its manual, F.35.1). A text is
/// lower-cased and split into alphanumeric words, each padded with two leading blanks and one
/// trailing blank. A trigram is its three code points packed into a `long`. Stateless.
public final class Trigrams {
  /// The setting for the minimum similarity at which `%` is true.
  public static final String THRESHOLD = "pg_trgm.similarity_threshold";

  public static final String USUAL_THRESHOLD = "0.3";

  private static final int BITS = 21;
  private static final int BLANK = ' ';
  private static final int UNKNOWN = -1;

  private Trigrams() {}

  /// The last two characters.
  private static final class Window {
    private final LongConsumer taker;
    private int first = BLANK;
    private int second = BLANK;

    Window(LongConsumer taker) {
      this.taker = taker;
    }

    void next(int character) {
      // The same case mapping as in `ILIKE`.
      int small = Character.toLowerCase(character);
      int third = Character.isLetterOrDigit(small) ? small : BLANK;
      if (first != UNKNOWN && (second != BLANK || third != BLANK)) {
        taker.accept(((long) first << (2 * BITS)) | ((long) second << BITS) | third);
      }
      first = third == BLANK ? BLANK : second;
      second = third;
    }

    void skip() {
      first = UNKNOWN;
      second = UNKNOWN;
    }
  }

  /// Passes each trigram of a text to `taker`, including duplicates.
  public static void ofText(String text, LongConsumer taker) {
    Window window = new Window(taker);
    for (int at = 0; at < text.length(); ) {
      int character = text.codePointAt(at);
      at += Character.charCount(character);
      window.next(character);
    }
    window.next(BLANK);
  }

  /// Passes `taker` the trigrams that every match of a `LIKE` or `ILIKE` pattern must contain.
  public static void ofPattern(String pattern, LongConsumer taker) {
    Window window = new Window(taker);
    boolean escaped = false;
    for (int at = 0; at < pattern.length(); ) {
      int character = pattern.codePointAt(at);
      at += Character.charCount(character);
      if (!escaped && (character == '%' || character == '_')) {
        window.skip();
      } else if (escaped || character != '\\') {
        window.next(character);
      }
      escaped = !escaped && character == '\\';
    }
    window.next(BLANK);
  }

  /// Returns the distinct trigrams of a text, in ascending order.
  public static long[] distinct(String text) {
    // A word has one trigram more than characters, and a separator has none.
    ValueLimit.require(2L * Long.BYTES * text.length());
    LongBuffer buffer = LongBuffer.allocate(text.length() + 1);
    ofText(text, buffer::put);
    long[] all = buffer.array();
    Arrays.sort(all, 0, buffer.position());
    int count = 0;
    for (int i = 0; i < buffer.position(); i++) {
      if (count == 0 || all[i] != all[count - 1]) {
        all[count++] = all[i];
      }
    }
    return Arrays.copyOf(all, count);
  }

  /// Returns the number of shared trigrams divided by the size of their union; 0 if there are none.
  /// Both arguments are results of {@link #distinct}.
  public static float similarity(long[] ones, long[] others) {
    int shared = 0;
    for (int i = 0, k = 0; i < ones.length && k < others.length; ) {
      int order = Long.compare(ones[i], others[k]);
      shared += order == 0 ? 1 : 0;
      i += order <= 0 ? 1 : 0;
      k += order >= 0 ? 1 : 0;
    }
    return shared == 0 ? 0 : (float) shared / (ones.length + others.length - shared);
  }

  /// Returns a session's {@link #THRESHOLD}.
  public static double threshold(SessionContext session) {
    return Double.parseDouble(
        Objects.requireNonNullElse(session.services().settings().find(THRESHOLD), USUAL_THRESHOLD));
  }

  /// Returns the three characters of a trigram.
  public static String text(long trigram) {
    int mask = (1 << BITS) - 1;
    int[] characters = {
      (int) (trigram >> (2 * BITS)), (int) (trigram >> BITS) & mask, (int) trigram & mask
    };
    return new String(characters, 0, characters.length);
  }
}
