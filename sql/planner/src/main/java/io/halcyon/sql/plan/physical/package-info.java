/// Physical plans: immutable trees that say how a query runs and what that is estimated to cost.
/// They hold no transaction and no rows of tables. Start with {@link
/// io.halcyon.sql.plan.physical.PhysicalPlan}.
@NullMarked
package io.halcyon.sql.plan.physical;

import org.jspecify.annotations.NullMarked;
