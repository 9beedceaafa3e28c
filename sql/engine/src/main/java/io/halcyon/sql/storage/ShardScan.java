package io.halcyon.sql.storage;

import io.halcyon.sql.context.PageEnds;
import io.halcyon.sql.fragment.PageCounts;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A pushed-down scan of a range, in which each shard evaluates a fragment over its own rows. Calls
/// block, and throw {@link io.halcyon.core.failure.HalcyonException}, or {@link
/// io.halcyon.sql.error.SqlError} if the evaluation fails. Owned by one thread.
public interface ShardScan extends AutoCloseable {
  /// Returns the encoded result of another page, in no particular order; null when there are no
  /// more.
  byte @Nullable [] next();

  /// Makes {@link #next} end its pages where an earlier attempt did, and record the ends of further
  /// pages. Call it before reading.
  ///
  /// @param ends null if the scan is never replayed
  default void repeatPages(@Nullable PageEnds ends) {}

  /// Returns whether {@link #next} has returned only a part of an earlier attempt's page, and
  /// continues with the rest, which may be empty.
  default boolean isWithinPage() {
    return false;
  }

  /// Lets the scan shrink its pages, so that those that {@link #nextLowest} holds do not grow with
  /// the number of shards or of such scans. Call it before reading.
  ///
  /// @param pageRows the row limit of the scan's fragment, which must have no predicates
  /// @param fragments encodes that fragment with another row limit
  default void sharePages(int pageRows, IntFunction<byte[]> fragments) {}

  /// Like {@link #next}, but returns the page that ends at the lowest key, so that no shard gets
  /// ahead of the others, even if that page is empty. It holds a page of each shard. Use it instead
  /// of `next`, not in addition.
  byte @Nullable [] nextLowest();

  /// Shortens the range so that it ends with the next page of {@link #nextLowest}, and returns the
  /// new end; null if that page ends the range anyway. The pages before and after this call
  /// together have exactly the rows below that key. The other shards evaluate their last page
  /// again.
  byte @Nullable [] truncate();

  /// Has the scan report the rows that shards have read for each page.
  void onPage(Consumer<PageCounts> listener);

  /// Stops the scan.
  @Override
  void close();
}
