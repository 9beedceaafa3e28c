/// The join algorithms, and how they spill. They take opened inputs and do not know the executor.
/// Start with {@link io.halcyon.sql.execute.join.HashJoin}.
@NullMarked
package io.halcyon.sql.execute.join;

import org.jspecify.annotations.NullMarked;
