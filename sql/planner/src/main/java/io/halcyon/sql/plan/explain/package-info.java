/// Describes physical plans, and what they did when they ran, for `EXPLAIN`. Start with {@link
/// io.halcyon.sql.plan.explain.PlanDescriber}.
@NullMarked
package io.halcyon.sql.plan.explain;

import org.jspecify.annotations.NullMarked;
