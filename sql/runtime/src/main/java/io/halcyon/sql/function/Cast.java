package io.halcyon.sql.function;

/// A cast between two types.
///
/// @param source OID of the source type
/// @param target OID of the target type
/// @param function OID; 0 for a binary or text I/O cast
/// @param context the most implicit context in which the cast applies
/// @param method how the value is converted
public record Cast(int source, int target, int function, Context context, Method method) {
  /// The context of a cast. Each context also allows the casts of those before it.
  public enum Context {
    /// Anywhere.
    IMPLICIT,
    /// Where a value is stored in a column.
    ASSIGNMENT,
    /// In `CAST` or `::`.
    EXPLICIT
  }

  /// How a value is converted.
  public enum Method {
    FUNCTION,
    /// The same bytes are read as the other type.
    BINARY,
    /// Through text.
    INPUT_OUTPUT
  }
}
