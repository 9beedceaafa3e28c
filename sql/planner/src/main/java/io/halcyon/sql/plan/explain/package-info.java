/// Describes physical plans and their runtime statistics for `EXPLAIN`. Start with {@link
/// io.halcyon.sql.plan.explain.PlanDescriber}.
@NullMarked
package io.halcyon.sql.plan.explain;

import org.jspecify.annotations.NullMarked;
