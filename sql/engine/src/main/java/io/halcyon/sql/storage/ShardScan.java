package io.halcyon.sql.storage;

import io.halcyon.sql.fragment.PageCounts;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A pushed-down scan of a range, in which each shard evaluates a fragment over its own rows. Calls
/// block, and throw {@link io.halcyon.core.failure.HalcyonException}, or {@link
/// io.halcyon.sql.error.SqlError} if the evaluation fails. Owned by one thread.
public interface ShardScan extends AutoCloseable {
  /// Returns the encoded result of another page, in no particular order; null when there are no
  /// more.
  byte @Nullable [] next();

  /// Has each shard evaluate one page, and returns the smallest key at which a shard stopped; null
  /// if all reached the end. This splits a range into chunks of bounded size without transferring
  /// its rows. Use it instead of {@link #next}, not in addition.
  byte @Nullable [] chunkEnd();

  /// Has {@link #next} report the rows that shards have read for each page.
  void onPage(Consumer<PageCounts> listener);

  /// Stops the scan.
  @Override
  void close();
}
