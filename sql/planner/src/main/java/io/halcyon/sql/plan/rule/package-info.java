/// Rewrite rules for logical plans, one class each. {@link io.halcyon.sql.plan.rule.Rewriter}
/// applies the rules that are always beneficial. The others propose alternatives, which the
/// optimizer compares by cost. No rule depends on operators or costs.
@NullMarked
package io.halcyon.sql.plan.rule;

import org.jspecify.annotations.NullMarked;
