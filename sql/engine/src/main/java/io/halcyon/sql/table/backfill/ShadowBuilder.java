package io.halcyon.sql.table.backfill;

import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Fills the shadow storage of an online backfill in runs, and applies concurrent changes to it
/// (docs/adr/0050). Owned by one thread.
public interface ShadowBuilder extends AutoCloseable {
  /// Returns a range that includes all source keys.
  KeyRange source();

  /// Returns the key ranges whose concurrent changes matter. Each starts with its keys' prefix.
  List<KeyRange> watchedRanges();

  /// Adds source keys to the run.
  ///
  /// @param snapshot must not have written anything
  /// @param pageRows the maximum number of keys in a shard's page
  /// @param enough asked after each page
  /// @param onRead takes the number of keys that were just added
  /// @return the key below which all keys from `from` on were read, and no others; null at the end
  /// @throws io.halcyon.sql.error.SqlError if a row violates a constraint
  byte @Nullable [] readRun(
      StorageTransaction snapshot,
      byte[] from,
      int pageRows,
      BooleanSupplier enough,
      IntConsumer onRead);

  /// Returns whether the backfill writes entries, rather than only validating rows.
  boolean hasEntries();

  /// Returns whether the run should end.
  boolean isFull();

  /// Returns whether the run must end.
  boolean isOverfull();

  /// Writes the run, and waits until it is stored.
  ///
  /// @param snapshot the snapshot of the run's rows, which the earlier runs must have caught up to
  /// @param progress called periodically; may throw
  /// @throws io.halcyon.sql.error.SqlError if two rows have the same key in a unique index
  void writeRun(StorageTransaction snapshot, Runnable progress);

  /// Advances the entries from the rows of one snapshot to the rows at a later timestamp.
  ///
  /// @param loadedRange the range of source keys that has been loaded
  /// @param changed all watched keys that changed in between; may contain other keys
  /// @throws io.halcyon.sql.error.SqlError if a row violates a constraint
  void catchUp(KeyRange loadedRange, List<byte[]> changed, StorageTransaction before, long to);

  /// Returns whether a row always gives the same entries, so that a run can be repeated.
  boolean isRepeatable();

  /// Continues the work of an earlier builder that can no longer write, and that wrote only a part
  /// of one run after a timestamp. The next run must have all rows of that one, from the same
  /// snapshot. It then overwrites those entries, which is much faster than deleting them.
  void repeatRun(long before);

  /// Restores the shadow storage to its state at a timestamp. The earlier writer must no longer be
  /// able to write.
  ///
  /// @param now supplies a timestamp above all acknowledged writes
  /// @throws io.halcyon.core.failure.HalcyonException with `OutOfRange` if that history is no
  ///   longer available
  void rollBack(long to, LongSupplier now);

  @Override
  void close();
}
