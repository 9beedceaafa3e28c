package io.halcyon.sql.ddl.type;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.PredefinedCollations;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Icu;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the options of `CREATE COLLATION` and the locale options of `CREATE DATABASE`.
public final class CollationOptions {
  private static final Set<String> OF_COLLATIONS =
      Set.of("locale", "lc_collate", "lc_ctype", "provider", "deterministic", "version");
  private static final int LOCALE_CHARS_MAX = 256;
  private static final String ASCII_LOCALES = "C|POSIX";
  private static final String DOTLESS_I_LOCALES = "(tr|az)_.*";

  private final Map<String, String> values = new HashMap<>();

  private CollationOptions(List<Option> options) {
    for (Option option : options) {
      if (values.put(option.name(), OptionText.of(option)) != null) {
        throw new SqlError(SqlState.SYNTAX_ERROR, "conflicting or redundant options", option.at());
      }
    }
  }

  /// Returns whether `LC_CTYPE`, or else `LOCALE`, names a locale that knows only ASCII letters.
  static boolean namesAsciiClasses(List<Option> options) {
    Map<String, String> values = new CollationOptions(options).values;
    return values
        .getOrDefault("lc_ctype", values.getOrDefault("locale", ""))
        .matches(ASCII_LOCALES);
  }

  static Collation ofCollation(List<Option> options) {
    for (Option option : options) {
      if (!OF_COLLATIONS.contains(option.name())) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR,
            "collation attribute \"%s\" not recognized".formatted(option.name()),
            option.at());
      }
    }
    return new CollationOptions(options).collation();
  }

  /// Returns the collation of a new database, or null for that of `C.UTF-8`.
  ///
  /// @param c what the name `C` means in the cluster's version
  public static @Nullable Collation ofDatabase(List<Option> options, @Nullable Collation c) {
    Collation collation = new CollationOptions(options).database();
    if (collation.linguistic()) {
      return collation;
    }
    return c != null && c.asciiOnly() && namesAsciiClasses(options)
        ? c.withOid(Collation.DEFAULT_OID)
        : null;
  }

  private Collation collation() {
    if (values.containsKey("locale")
        && (values.containsKey("lc_collate") || values.containsKey("lc_ctype"))) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "conflicting or redundant options")
          .withDetail("LOCALE cannot be specified together with LC_COLLATE or LC_CTYPE.");
    }
    if (values.containsKey("version")) {
      throw SqlError.unsupported("VERSION of a collation").withHint("Leave it out.");
    }
    boolean deterministic =
        (Boolean)
            TextFormats.read(
                Types.BOOL,
                -1,
                values.getOrDefault("deterministic", "true"),
                SessionContext.FOR_TEXTS);
    if (isIcu("provider", "collation")) {
      return icu(required("locale"), deterministic);
    }
    Collation collation = libc(required("lc_collate"), required("lc_ctype"));
    var _ = libc(required("lc_ctype"));
    if (!deterministic) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "nondeterministic collations not supported with this provider");
    }
    return collation;
  }

  private Collation database() {
    if (isIcu("locale_provider", "locale")) {
      return icu(required("icu_locale"), true);
    }
    if (values.containsKey("icu_locale")) {
      throw new SqlError(
          SqlState.INVALID_OBJECT_DEFINITION,
          "ICU locale cannot be specified unless locale provider is ICU");
    }
    String order = values.getOrDefault("lc_collate", values.getOrDefault("locale", "C"));
    return libc(order, values.getOrDefault("lc_ctype", values.getOrDefault("locale", order)));
  }

  private boolean isIcu(String option, String kind) {
    String provider = values.getOrDefault(option, "libc");
    if (!provider.matches("(?i)icu|libc")) {
      throw new SqlError(
          SqlState.INVALID_OBJECT_DEFINITION,
          "unrecognized %s provider: %s".formatted(kind, provider));
    }
    return provider.equalsIgnoreCase("icu");
  }

  /// Returns the value of an option, falling back to that of `LOCALE`.
  private String required(String option) {
    String value = values.get(values.containsKey(option) ? option : "locale");
    if (value == null) {
      throw new SqlError(
          SqlState.INVALID_OBJECT_DEFINITION,
          "parameter \"%s\" must be specified".formatted(option));
    }
    return value;
  }

  private static Collation icu(String locale, boolean deterministic) {
    if (locale.length() > LOCALE_CHARS_MAX) {
      throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, "locale name is too long");
    }
    Collation collation =
        Collation.of(Collation.DEFAULT_OID, Collation.Provider.ICU, locale, deterministic);
    var _ = Icu.of(collation);
    return collation;
  }

  /// A collation has one locale, so `classes` must classify and convert letters as `order` does,
  /// except that code point order may be limited to ASCII.
  private static Collation libc(String order, String classes) {
    Collation collation = libc(order);
    boolean ascii = classes.matches(ASCII_LOCALES);
    if ((ascii && collation.linguistic())
        || order.matches(DOTLESS_I_LOCALES) != classes.matches(DOTLESS_I_LOCALES)) {
      throw SqlError.unsupported("LC_CTYPE \"%s\" with LC_COLLATE \"%s\"".formatted(classes, order))
          .withHint("Give both the same locale.");
    }
    return ascii && !order.matches(ASCII_LOCALES) ? libc(classes) : collation;
  }

  private static Collation libc(String locale) {
    Collation collation =
        Collation.of(Collation.DEFAULT_OID, Collation.Provider.LIBC, locale, true);
    if (collation.linguistic()
        && !Collation.sameOrder(collation, PredefinedCollations.find(locale))) {
      throw new SqlError(
              SqlState.INVALID_PARAMETER_VALUE, "invalid locale name: \"%s\"".formatted(locale))
          .withHint("Use a name such as en_US.UTF-8, or the provider icu.");
    }
    return collation;
  }
}
