package io.halcyon.sql.plan.physical;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.RuntimeValue;

/// Says how a runtime value is computed from the non-NULL values of an expression over some rows.

public record Binding(RuntimeValue target, Summary summary, BoundExpression source) {
  /// What is made of the values.
  public enum Summary {
    /// The array of the distinct values.
    VALUES,
    /// The array of the distinct elements of arrays.
    ELEMENTS,
    MIN,
    MAX
  }
}
