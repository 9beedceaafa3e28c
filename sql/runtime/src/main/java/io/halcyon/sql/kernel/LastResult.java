package io.halcyon.sql.kernel;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Caches a function's result for its last argument. Not thread-safe.
final class LastResult<T> {
  private final Function<String, T> function;
  private String argument = "";
  private @Nullable T result;

  LastResult(Function<String, T> function) {
    this.function = function;
  }

  T of(String given) {
    if (result == null || !argument.equals(given)) {
      result = function.apply(given);
      argument = given;
    }
    return result;
  }
}
