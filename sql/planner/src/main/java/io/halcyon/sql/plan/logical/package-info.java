/// Logical plans and their analysis. A logical plan is a tree of {@link
/// io.halcyon.sql.bound.BoundQuery} nodes that rules have rewritten; expressions reference their
/// input's columns by position. This package does not depend on costs or operators. Start with
/// {@link io.halcyon.sql.plan.logical.PlanningContext}.
@NullMarked
package io.halcyon.sql.plan.logical;

import org.jspecify.annotations.NullMarked;
