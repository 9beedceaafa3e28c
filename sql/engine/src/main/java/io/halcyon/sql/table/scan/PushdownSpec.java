package io.halcyon.sql.table.scan;

import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.evaluate.GroupStates;
import org.jspecify.annotations.Nullable;

/// The operations that shards may apply to a scan's matching rows instead of returning them all.
///
/// @param groups receives partial aggregates; rows that shards have aggregated are not returned
/// @param topN the top-N that selects the needed rows
public record PushdownSpec(@Nullable GroupStates groups, @Nullable TopN topN) {
  public static final PushdownSpec NONE = new PushdownSpec(null, null);
}
