/// Estimates how many rows and distinct values logical plans have. No result depends on an
/// estimate. Start with {@link io.halcyon.sql.plan.estimate.CardinalityEstimator}.
@NullMarked
package io.halcyon.sql.plan.estimate;

import org.jspecify.annotations.NullMarked;
