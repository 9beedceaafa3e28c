/// Runs physical plans: batches are pulled through a tree of operators. It chooses only among the
/// alternatives that a plan holds. Start with {@link io.halcyon.sql.execute.Executor}.
@NullMarked
package io.halcyon.sql.execute;

import org.jspecify.annotations.NullMarked;
