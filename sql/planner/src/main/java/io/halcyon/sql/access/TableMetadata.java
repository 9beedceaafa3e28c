package io.halcyon.sql.access;

import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.PartitionScheme;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.index.IndexedTable;
import io.halcyon.sql.statistics.TableProfile;

/// Provides table metadata to the optimizer. No method reads a row.
public interface TableMetadata {
  /// Returns the keys and statistics of a stored table.
  TableProfile profile(RelationDescriptor relation);

  /// Returns the indexes and the partition key of a stored table.
  IndexedTable indexes(RelationDescriptor relation);

  /// Returns the direct partitions of a partitioned table.
  PartitionScheme partitions(TableDescriptor table);

  /// Returns whether reading extra rows is harmless. In a transaction that also writes, a
  /// concurrent change to any row that was read can cause a serialization failure.
  default boolean readsFreely() {
    return false;
  }

  /// Returns whether this row lock is actually acquired, in which case it matters which rows get
  /// locked.
  default boolean takes(TableAccess.RowLock lock) {
    return false;
  }

  /// Returns whether an access should lock its rows as it reads them. It then locks at most
  /// `rowsMax` rows, all of which satisfy its predicates.
  default boolean locksOnRead(TableAccess access) {
    return false;
  }
}
