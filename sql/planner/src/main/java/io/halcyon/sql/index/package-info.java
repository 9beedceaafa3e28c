/// What an index or a partition key can do for a query: which predicates bound its keys, which
/// terms they require, which partitions remain. The planner costs these matches, and the engine
/// derives key ranges from the same matches. Nothing here knows costs, storage or transactions.
/// Start with {@link io.halcyon.sql.index.IndexedTable} and {@link
/// io.halcyon.sql.index.IndexMatch}.
@NullMarked
package io.halcyon.sql.index;

import org.jspecify.annotations.NullMarked;
