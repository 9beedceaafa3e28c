/// Matches predicates to indexes and partition keys: which predicates bound the keys, which terms
/// they require, and which partitions remain after pruning. The planner costs these matches, and
/// the engine derives key ranges from the same matches. This package does not depend on costs,
/// storage or transactions. Start with {@link io.halcyon.sql.index.IndexedTable} and {@link
/// io.halcyon.sql.index.IndexMatch}.
@NullMarked
package io.halcyon.sql.index;

import org.jspecify.annotations.NullMarked;
