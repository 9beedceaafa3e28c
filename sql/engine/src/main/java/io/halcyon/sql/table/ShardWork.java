package io.halcyon.sql.table;

import io.halcyon.sql.bound.Ranking;
import io.halcyon.sql.evaluate.GroupStates;
import org.jspecify.annotations.Nullable;

/// The operations that shards may apply to a scan's matching rows instead of returning them all.
///
/// @param groups receives partial aggregates; rows that shards have aggregated are not returned
/// @param ranking the top-N that selects the needed rows
/// @param samples whether the predicates draw a random sample, so that shards evaluate them
///   although they are volatile
record ShardWork(@Nullable GroupStates groups, @Nullable Ranking ranking, boolean samples) {
  static final ShardWork NONE = new ShardWork(null, null);
  static final ShardWork SAMPLE = new ShardWork(null, null, true);

  ShardWork(@Nullable GroupStates groups, @Nullable Ranking ranking) {
    this(groups, ranking, false);
  }
}
