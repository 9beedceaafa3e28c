/// Rewrites of logical plans, one class each. {@link io.halcyon.sql.plan.rule.Rewriter} applies
/// those that always pay. The others propose alternatives, which the optimizer compares by cost. No
/// rule knows operators or costs.
@NullMarked
package io.halcyon.sql.plan.rule;

import org.jspecify.annotations.NullMarked;
