/// Runs physical plans: it opens a tree of operators, through which batches are pulled, and runs
/// subqueries. It chooses only among the alternatives that a plan holds. The subpackages hold the
/// algorithms. Start with {@link io.halcyon.sql.execute.Executor}.
@NullMarked
package io.halcyon.sql.execute;

import org.jspecify.annotations.NullMarked;
