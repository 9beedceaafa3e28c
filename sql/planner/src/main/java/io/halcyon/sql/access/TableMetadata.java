package io.halcyon.sql.access;

import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.PartitionScheme;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.index.IndexedTable;
import io.halcyon.sql.statistics.TableProfile;

/// What the optimizer may ask about tables. No method reads a row.
public interface TableMetadata {
  /// Returns the keys and statistics of a stored table.
  TableProfile profile(RelationDescriptor relation);

  /// Returns the indexes and the partition key of a stored table.
  IndexedTable indexes(RelationDescriptor relation);

  /// Returns the direct partitions of a partitioned table.
  PartitionScheme partitions(TableDescriptor table);

  /// Returns whether it does no harm to read rows that are not wanted: who also writes may lose to
  /// a change of any of them.
  default boolean readsFreely() {
    return false;
  }

  /// Returns whether rows are locked that have such a lock, so that it matters which.
  default boolean takes(TableAccess.RowLock lock) {
    return false;
  }

  /// Returns whether an access had better lock its rows itself as it reads them. It then locks no
  /// more than `rowsMax`, all of which meet its conditions.
  default boolean locksOnRead(TableAccess access) {
    return false;
  }

  /// Returns whether a plan may have the shards join.
  default boolean joinsAtShards() {
    return false;
  }
}
