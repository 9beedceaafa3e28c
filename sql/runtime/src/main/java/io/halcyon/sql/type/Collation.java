package io.halcyon.sql.type;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Defines the order and equality of strings. Types and descriptors contain it by value, because
/// shards have no catalog. A type without one compares by code point.
///
/// @param oid as in `pg_collation`; 0 for {@link #INDETERMINATE}
/// @param locale as the user wrote it, and possibly {@link #ASCII_MARK}
/// @param deterministic whether code points break ties, so that only identical strings are equal
/// @param version the ICU version that produced the stored keys; null if it orders by code point
/// @param explicit whether it comes from a `COLLATE` clause, and so overrides others
public record Collation(
    int oid,
    Provider provider,
    String locale,
    boolean deterministic,
    @Nullable String version,
    boolean explicit) {
  /// The release of ICU4J. A constant, so that reading it does not load the library.
  public static final String ICU_VERSION = "79.1";

  public static final int DEFAULT_OID = 100;

  private static final Pattern CODE_POINTS = Pattern.compile("(?i)POSIX|C(\\.utf-?8)?");

  private static final Pattern ASCII_LOCALES = Pattern.compile("(?i)POSIX|C");

  /// Ends the locale of a collation that {@linkplain #asciiOnly knows only ASCII letters}, and its
  /// name in stored SQL. Without it, `C` classifies characters as `C.UTF-8` does. The indexes of
  /// objects from before cluster version 22 depend on that.
  public static final String ASCII_MARK = ".ascii";

  /// The default of a database that has no locale.
  public static final Collation DEFAULT = of(DEFAULT_OID, Provider.LIBC, "C", true);

  public static final Collation C = of(950, Provider.LIBC, "C", true);

  /// The result of combining conflicting implicit collations. Nothing may be compared by it.
  public static final Collation INDETERMINATE = of(0, Provider.LIBC, "C", true);

  /// The syntax of the locale's name. ICU implements both.
  public enum Provider {
    LIBC,
    ICU
  }

  /// Returns a collation with the current ICU version.
  public static Collation of(int oid, Provider provider, String locale, boolean deterministic) {
    boolean codePoints = provider == Provider.LIBC && CODE_POINTS.matcher(locale).matches();
    return new Collation(
        oid, provider, locale, deterministic, codePoints ? null : ICU_VERSION, false);
  }

  /// Returns whether it follows a language's rules rather than code points.
  public boolean linguistic() {
    return version != null;
  }

  /// Returns whether a different ICU version produced its stored keys.
  public boolean outdated() {
    return version != null && !version.equals(ICU_VERSION);
  }

  /// Returns whether case conversion and character classes know only ASCII.
  public boolean asciiOnly() {
    return version == null && locale.endsWith(ASCII_MARK);
  }

  public static boolean isAsciiOnly(@Nullable Collation collation) {
    return collation != null && collation.asciiOnly();
  }

  /// Returns the collation as {@link #asciiOnly}, if that is what its locale means in PostgreSQL.
  public Collation withOwnCharacterClasses() {
    return version == null && oid != DEFAULT_OID && ASCII_LOCALES.matcher(locale).matches()
        ? new Collation(oid, provider, locale + ASCII_MARK, deterministic, null, explicit)
        : this;
  }

  /// Returns the locale as users know it.
  public String localeName() {
    return asciiOnly() ? locale.substring(0, locale.length() - ASCII_MARK.length()) : locale;
  }

  /// Returns whether two defaults of databases give all texts the same order and classes.
  public static boolean sameLocale(@Nullable Collation one, @Nullable Collation other) {
    return sameOrder(one, other) && isAsciiOnly(one) == isAsciiOnly(other);
  }

  public Collation refreshed() {
    return outdated()
        ? new Collation(oid, provider, locale, deterministic, ICU_VERSION, explicit)
        : this;
  }

  public Collation withOid(int other) {
    return new Collation(other, provider, locale, deterministic, version, explicit);
  }

  public Collation withExplicit(boolean value) {
    return value == explicit
        ? this
        : new Collation(oid, provider, locale, deterministic, version, value);
  }

  /// Returns the locale as ICU names it.
  public String icuLocale() {
    int encoding = provider == Provider.LIBC ? locale.indexOf('.') : -1;
    return encoding < 0 ? locale : locale.substring(0, encoding);
  }

  /// Returns whether two collations put all texts in the same order.
  public static boolean sameOrder(@Nullable Collation one, @Nullable Collation other) {
    if (one == null || !one.linguistic()) {
      return other == null || !other.linguistic();
    }
    return other != null
        && other.linguistic()
        && one.provider == other.provider
        && one.deterministic == other.deterministic
        && one.icuLocale().equals(other.icuLocale());
  }

  /// Returns the error for an operation on texts whose collations conflict.
  public static SqlError indeterminate(String operation) {
    return new SqlError(
            SqlState.INDETERMINATE_COLLATION,
            "could not determine which collation to use for " + operation)
        .withHint("Use the COLLATE clause to set the collation explicitly.");
  }
}
