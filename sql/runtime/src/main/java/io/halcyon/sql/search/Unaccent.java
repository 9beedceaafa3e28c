package io.halcyon.sql.search;

import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.type.CatalogResource;
import java.util.Map;
import java.util.stream.Collectors;

/// The dictionary of the extension `unaccent`. Indexes store its results, so it is a fixed table
/// and does not follow new versions of Unicode. Immutable.
public final class Unaccent {

  private static final Map<Integer, String> REPLACEMENTS =
      CatalogResource.rows("unaccent").stream()
          .collect(
              Collectors.toUnmodifiableMap(row -> Integer.parseInt(row[0], 16), row -> row[1]));

  private Unaccent() {}

  public static String apply(String text) {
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
