package io.halcyon.sql.value;

/// A value of type `lquery`, `ltxtquery` or `query_int`. It is stored and sent as the canonical
/// text that `toString` returns. Such values have no order.
public sealed interface ParsedQuery permits PathPattern, BooleanQuery {
  /// Returns the number of its operands and operators.
  int nodes();
}
