package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.jsonpath.JsonPath;
import io.halcyon.sql.jsonpath.PathEvaluation;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.value.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `jsonb_path_…`, `@?` and `@@`.
final class JsonPathFunctions {
  private JsonPathFunctions() {}

  static void define(KernelTable table) {
    table.any("jsonb_path_exists", (a, _) -> exists(a));
    table.any("jsonb_path_match", (a, _) -> match(a));
    table.any("jsonb_path_query_array", (a, _) -> new Json.Array(items(a)));
    table.any(
        "jsonb_path_query_first",
        (a, _) -> {
          List<Json> items = items(a);
          return items.isEmpty() ? null : items.getFirst();
        });
    table.rows("jsonb_path_query", (a, _) -> items(a));
    table.two(
        "jsonb_path_exists_opr",
        (Json a, JsonPath path) -> exists(new @Nullable Object[] {a, path, null, true}));
    table.two(
        "jsonb_path_match_opr",
        (Json a, JsonPath path) -> match(new @Nullable Object[] {a, path, null, true}));
  }

  /// Returns the items. If an error is suppressed, returns the items before it.
  private static List<Json> items(@Nullable Object[] a) {
    List<Json> found = new ArrayList<>();
    var _ =
        evaluate(
            a,
            (path, document, variables, silent) -> {
              PathEvaluation.collect(path, document, variables, silent, found);
              return true;
            });
    return found;
  }

  private interface Evaluation {
    boolean of(JsonPath path, Json document, @Nullable Json variables, boolean silent);
  }

  /// Returns null if an error is suppressed.
  private static @Nullable Boolean evaluate(@Nullable Object[] a, Evaluation evaluation) {
    Json variables = (Json) a[2];
    boolean silent = Boolean.TRUE.equals(a[3]);
    if (variables != null && !(variables instanceof Json.Members)) {
      throw Failures.invalidParameter("\"vars\" argument is not an object")
          .withDetail(
              "Jsonpath parameters should be encoded as key-value pairs of \"vars\" object.");
    }
    try {
      return evaluation.of(
          (JsonPath) Objects.requireNonNull(a[1]),
          (Json) Objects.requireNonNull(a[0]),
          variables,
          silent);
    } catch (SqlError error) {
      if (silent && error.isOfValue()) {
        return null;
      }
      throw error;
    }
  }

  private static @Nullable Boolean exists(@Nullable Object[] a) {
    return evaluate(a, PathEvaluation::exists);
  }

  private static @Nullable Boolean match(@Nullable Object[] a) {
    List<Json> items = items(a);
    if (items.size() == 1) {
      if (items.getFirst() instanceof Json.Bool(boolean value)) {
        return value;
      }
      if (items.getFirst() instanceof Json.Null) {
        return null;
      }
    }
    if (Boolean.TRUE.equals(a[3])) {
      return null;
    }
    throw new SqlError(
        SqlState.SINGLETON_SQL_JSON_ITEM_REQUIRED, "single boolean result is expected");
  }
}
