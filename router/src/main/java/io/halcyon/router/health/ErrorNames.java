package io.halcyon.router.health;

import io.halcyon.sql.type.CatalogResource;
import java.util.Map;
import java.util.stream.Collectors;

/// Says in words what a SQLSTATE means. Reports show that in place of an error's message, which can
/// quote a row. Stateless.
public final class ErrorNames {
  /// Classes whose condition names say little to an operator.
  private static final Map<String, String> CLASSES =
      Map.of("08", "connection failed", "28", "login refused");

  private static final Map<String, String> CONDITIONS =
      CatalogResource.rows("conditions").stream()
          .collect(
              Collectors.toUnmodifiableMap(
                  row -> row[1], row -> row[0].replace('_', ' '), (first, _) -> first));

  private ErrorNames() {}

  /// Returns the meaning with the code, such as `unique violation (23505)`.
  public static String of(String sqlState) {
    String errorClass = sqlState.substring(0, Math.min(2, sqlState.length()));
    String condition =
        CONDITIONS.getOrDefault(sqlState, CONDITIONS.getOrDefault(errorClass + "000", "error"));
    return "%s (%s)".formatted(CLASSES.getOrDefault(errorClass, condition), sqlState);
  }
}
