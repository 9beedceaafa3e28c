package io.halcyon.sql.access;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.statistics.TableProfile;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the optimizer may ask about tables. No method reads a row.

public interface TableMetadata {
  /// Returns the keys and statistics of a stored table.
  TableProfile profile(RelationDescriptor relation);

  /// Returns the ways to do an access, the cheapest first; at least one.
  List<AccessPath> paths(TableAccess access);

  /// Returns the path by a vector index to the approximately first rows of a stored table; null if
  /// no index has that order.
  default @Nullable AccessPath nearestPath(TableAccess access, TopN topN) {
    return null;
  }

  /// Returns which of an access's conditions bound what is read; the others are checked on each
  /// row.
  ///
  /// @param path one of {@link #paths} for this access
  List<BoundExpression> bounding(TableAccess access, AccessPath path);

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
