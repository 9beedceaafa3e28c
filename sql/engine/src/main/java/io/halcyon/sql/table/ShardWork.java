package io.halcyon.sql.table;

import io.halcyon.sql.bound.Ranking;
import io.halcyon.sql.evaluate.GroupStates;
import org.jspecify.annotations.Nullable;

/// What shards may do with the rows that meet an access's conditions, rather than return them all.
///
/// @param groups takes rows in; those that shards have grouped are not returned
/// @param ranking which rows are looked at
/// @param samples whether the conditions draw a random sample, so that shards check them although
///   they are volatile
record ShardWork(@Nullable GroupStates groups, @Nullable Ranking ranking, boolean samples) {
  static final ShardWork NONE = new ShardWork(null, null);
  static final ShardWork SAMPLE = new ShardWork(null, null, true);

  ShardWork(@Nullable GroupStates groups, @Nullable Ranking ranking) {
    this(groups, ranking, false);
  }
}
