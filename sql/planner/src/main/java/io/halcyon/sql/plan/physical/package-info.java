/// Physical plans: immutable trees that describe how a query runs and its estimated cost. They hold
/// no transaction and no table rows. Start with {@link io.halcyon.sql.plan.physical.PhysicalPlan}.
@NullMarked
package io.halcyon.sql.plan.physical;

import org.jspecify.annotations.NullMarked;
