/// Chooses the cheapest physical plan for a query (docs/internals/optimizer.md). It reads no rows
/// and knows no running operator. Start with {@link io.halcyon.sql.plan.optimizer.Optimizer}.
@NullMarked
package io.halcyon.sql.plan.optimizer;

import org.jspecify.annotations.NullMarked;
