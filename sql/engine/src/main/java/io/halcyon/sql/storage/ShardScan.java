package io.halcyon.sql.storage;

import io.halcyon.sql.fragment.PageCounts;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A range that its shards are reading, each of them evaluating something over its own rows. Calls
/// block, and throw {@link io.halcyon.core.failure.HalcyonException}, or {@link
/// io.halcyon.sql.error.SqlError} if the evaluation fails. Owned by one thread.
public interface ShardScan extends AutoCloseable {
  /// Returns what came of some more rows, in no order; null when there are no more.
  byte @Nullable [] next();

  /// Instead of all calls of {@link #next}: has each shard evaluate one page, and returns the least
  /// key at which one has stopped; null if all have come to the end. So a range is cut into parts
  /// of bounded size without its rows being sent.
  byte @Nullable [] stride();

  /// Has {@link #next} report the rows that shards have read for each page.
  void onPage(Consumer<PageCounts> listener);

  /// Wants no more.
  @Override
  void close();
}
