package io.halcyon.sql.ast;

import io.halcyon.sql.error.Position;
import org.jspecify.annotations.Nullable;

/// A parameter of a function or procedure.
///
/// @param orderedSet whether it follows `ORDER BY` (ordered-set aggregates)
public record FunctionParameter(
    Position at,
    Mode mode,
    @Nullable String name,
    TypeName type,
    @Nullable Expression defaultValue,
    boolean orderedSet) {
  /// The parameter mode. `DEFAULT` means that none is written, and is equivalent to `IN`.
  public enum Mode {
    DEFAULT,
    IN,
    OUT,
    INOUT,
    VARIADIC
  }
}
