package io.halcyon.sql.table;

import io.halcyon.sql.access.Ranking;
import io.halcyon.sql.evaluate.GroupStates;
import org.jspecify.annotations.Nullable;

/// What shards may do with the rows that meet an access's conditions, rather than return them all.
///
/// @param groups takes rows in; those that shards have grouped are not returned
/// @param ranking which rows are looked at
record ShardWork(@Nullable GroupStates groups, @Nullable Ranking ranking) {
  static final ShardWork NONE = new ShardWork(null, null);
}
