/// Bound trees: typed, immutable expressions, queries and DML statements, and their analysis. The
/// binder creates them, the planner rewrites them, and shards evaluate parts of them. Start with
/// `BoundExpression` and `BoundQuery`.
@NullMarked
package io.halcyon.sql.bound;

import org.jspecify.annotations.NullMarked;
