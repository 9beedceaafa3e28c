package io.halcyon.sql.value;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.text.Collator;
import com.ibm.icu.text.RuleBasedCollator;
import com.ibm.icu.util.ICUException;
import com.ibm.icu.util.ULocale;
import com.ibm.icu.util.VersionInfo;
import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.type.Collation;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The collation and case mapping rules of one locale. This is the only class that uses ICU4J, so
/// the library loads with it. Thread-safe.
public final class Icu {
  private static final int LOCALES_MAX = 256;

  /// A frozen collator serves one thread at a time.
  private static final int STRIPES = 2 * Runtime.getRuntime().availableProcessors();

  private static final Map<String, Icu> BY_LOCALE = new ConcurrentHashMap<>();

  private final ULocale locale;
  private final Collator[] collators = new Collator[STRIPES];

  /// Whether ICU's direct comparison can disagree with its sort keys. It does for some non-ASCII
  /// texts with a case level, numeric ordering, shifted punctuation or backward accents.
  private final boolean comparesByKeys;

  private Icu(String name) {
    String loaded = VersionInfo.ICU_VERSION.getMajor() + "." + VersionInfo.ICU_VERSION.getMinor();
    if (!loaded.equals(Collation.ICU_VERSION)) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "collations need ICU4J %s, but the class path has %s"
              .formatted(Collation.ICU_VERSION, loaded));
    }
    try {
      locale = new ULocale(name);
      Collator rules = Collator.getInstance(locale);
      comparesByKeys =
          rules instanceof RuleBasedCollator options
              && (options.isCaseLevel()
                  || options.getNumericCollation()
                  || options.isAlternateHandlingShifted()
                  || options.isFrenchCollation());
      Arrays.setAll(collators, _ -> rules.cloneAsThawed().freeze());
    } catch (IllegalArgumentException | UnsupportedOperationException | ICUException e) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "could not open collator for locale \"%s\": %s".formatted(name, e.getMessage()));
    }
  }

  /// @throws SqlError 22023 if the locale has an invalid attribute
  public static Icu of(Collation collation) {
    if (BY_LOCALE.size() > LOCALES_MAX) {
      BY_LOCALE.clear();
    }
    return BY_LOCALE.computeIfAbsent(collation.icuLocale(), Icu::new);
  }

  private Collator collator() {
    return collators[(int) (Thread.currentThread().threadId() % STRIPES)];
  }

  /// Compares as the sort keys do, which indexes store.
  int compare(String left, String right) {
    return comparesByKeys && !(isPrintableAscii(left) && isPrintableAscii(right))
        ? Arrays.compareUnsigned(sortKey(left), sortKey(right))
        : collator().compare(left, right);
  }

  private static boolean isPrintableAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
        return false;
      }
    }
    return true;
  }

  /// Returns a key that sorts like {@link #compare}. Only its last byte is zero.
  byte[] sortKey(String text) {
    // A character has weights on up to five levels, and may expand to several.
    ValueLimit.require(16L * text.length());
    return collator().getCollationKey(text).toByteArray();
  }

  public String lower(String text) {
    return UCharacter.toLowerCase(locale, text);
  }

  public String upper(String text) {
    return UCharacter.toUpperCase(locale, text);
  }

  public String title(String text) {
    return UCharacter.toTitleCase(locale, text, null);
  }
}
