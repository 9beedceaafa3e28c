/// The general operators over batches: sorting, limits, duplicate removal, set operations, spooling
/// and recursion. They take opened inputs and do not know the executor. Start with {@link
/// io.halcyon.sql.execute.operator.BatchSources}.
@NullMarked
package io.halcyon.sql.execute.operator;

import org.jspecify.annotations.NullMarked;
