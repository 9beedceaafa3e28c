package io.halcyon.sql.plan.logical;

/// How a plan uses the values that vary between executions: parameters and stable functions. Limits
/// are always planned by value.
public enum ParameterUse {
  /// A custom plan, which contains the values.
  BY_VALUE,
  /// A generic plan that is estimated with the current values, and valid for any.
  FOR_ESTIMATES,
  /// A generic plan with default estimates.
  NONE
}
