package io.halcyon.sql.procedural;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.type.CatalogResource;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Names of errors in `EXCEPTION WHEN` and `RAISE`: those of PostgreSQL's documentation, appendix
/// A. Stateless.
public final class Conditions {
  private static final Map<String, String> STATES =
      CatalogResource.rows("conditions").stream()
          .collect(Collectors.toUnmodifiableMap(row -> row[0], row -> row[1]));

  private Conditions() {}

  /// Returns whether a handler of a condition takes an error. One that ends in `000` is of its
  /// whole class.
  ///
  /// @param handled null for `OTHERS`
  public static boolean covers(@Nullable String handled, String sqlState) {
    if (handled == null) {
      return !sqlState.equals(SqlState.ASSERT_FAILURE);
    }
    return handled.endsWith("000")
        ? sqlState.startsWith(handled.substring(0, 2))
        : sqlState.equals(handled);
  }

  /// Returns the code of a condition that is named, or is one itself.
  ///
  /// @throws SqlError 42704 if it is neither
  public static String sqlState(String name) {
    String state = name.matches("[0-9A-Z]{5}") ? name : STATES.get(name);
    if (state == null) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT, "unrecognized exception condition \"%s\"".formatted(name));
    }
    return state;
  }
}
