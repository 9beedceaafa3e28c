package io.halcyon.sql.plan.logical;

import io.halcyon.sql.access.TableMetadata;
import io.halcyon.sql.evaluate.EvaluationContext;

/// The inputs of planning other than the query.
///
/// @param evaluation supplies the parameters and the session
/// @param memoryBytes the statement's memory budget

public record Environment(TableMetadata tables, EvaluationContext evaluation, long memoryBytes) {}
