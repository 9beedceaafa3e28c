package io.halcyon.sql.plpgsql;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.CatalogResource;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The condition names of `EXCEPTION WHEN` and `RAISE`, from appendix A of PostgreSQL's
/// documentation. Stateless.
public final class Conditions {
  private static final Map<String, String> STATES =
      CatalogResource.rows("conditions").stream()
          .collect(Collectors.toUnmodifiableMap(row -> row[0], row -> row[1]));

  private Conditions() {}

  /// Returns whether a handler's condition matches an error. A code that ends in `000` matches its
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

  /// Returns the SQLSTATE of a condition, given as a name or as a code.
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
