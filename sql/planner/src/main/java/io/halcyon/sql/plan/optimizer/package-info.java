/// Chooses the cheapest physical plan for a query (docs/internals/optimizer.md). It reads no rows
/// and does not depend on runtime operators. Start with {@link
/// io.halcyon.sql.plan.optimizer.Optimizer}.
@NullMarked
package io.halcyon.sql.plan.optimizer;

import org.jspecify.annotations.NullMarked;
