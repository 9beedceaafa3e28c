/// The operators for grouping and window functions, and how they spill. They take opened inputs and
/// do not know the executor. Start with {@link io.halcyon.sql.execute.aggregate.GroupSource} and
/// {@link io.halcyon.sql.execute.aggregate.WindowSource}.
@NullMarked
package io.halcyon.sql.execute.aggregate;

import org.jspecify.annotations.NullMarked;
