package io.halcyon.sql.plan.logical;

import io.halcyon.sql.access.TableMetadata;
import io.halcyon.sql.evaluate.EvaluationContext;

/// Everything besides its query that a plan may depend on.
///
/// @param evaluation has the parameters and the session
/// @param memoryBytes the statement's memory budget

public record Environment(TableMetadata tables, EvaluationContext evaluation, long memoryBytes) {}
