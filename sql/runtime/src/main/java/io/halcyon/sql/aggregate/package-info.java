/// Aggregate functions. Accumulators consume rows, or whole vectors where that is faster. Their
/// partial states can be merged, so that shards can aggregate their own data. Start with
/// `Aggregates`.
@NullMarked
package io.halcyon.sql.aggregate;

import org.jspecify.annotations.NullMarked;
