package io.halcyon.sql.text;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.type.CatalogResource;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The dictionary of the extension `unaccent`. Indexes store its results, so it is a fixed table
/// and does not follow new versions of Unicode. Immutable.
public final class Unaccent {
  static final long DICTIONARY = 15_209;

  private static final Map<Integer, String> REPLACEMENTS =
      CatalogResource.rows("unaccent").stream()
          .collect(
              Collectors.toUnmodifiableMap(row -> Integer.parseInt(row[0], 16), row -> row[1]));

  private Unaccent() {}

  /// Returns the dictionary's OID if a name refers to it, in any schema; otherwise null.
  static @Nullable Long dictionary(String name) {
    return name.matches("(?i)(.+\\.)?\"?unaccent\"?") ? Long.valueOf(DICTIONARY) : null;
  }

  /// @param dictionary its OID; null for the default
  public static String apply(@Nullable Long dictionary, String text) {
    if (dictionary != null && dictionary != DICTIONARY) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT,
          "text search dictionary with OID %d does not exist".formatted(dictionary));
    }
    StringBuilder plain = new StringBuilder(text.length());
    text.codePoints()
        .forEach(c -> {
          String replacement = REPLACEMENTS.get(c);
          if (replacement == null) {
            plain.appendCodePoint(c);
          } else {
            ValueLimit.require(plain.append(replacement).length());
          }
        });
    return plain.toString();
  }
}
