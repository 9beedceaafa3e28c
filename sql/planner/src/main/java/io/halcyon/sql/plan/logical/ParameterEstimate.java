package io.halcyon.sql.plan.logical;

import java.util.function.ToDoubleFunction;

/// A row estimate of a generic plan that depends on the values of an execution.
///
/// @param group identifies the estimates that are assumed together, in all plans of one query
/// @param planned the rows that planning assumed
/// @param tableRows the rows if every row matches; 0 if planning cannot assume another estimate
/// @param rows computes the estimate for an execution
public record ParameterEstimate(
    Object group, double planned, double tableRows, ToDoubleFunction<Environment> rows) {}
