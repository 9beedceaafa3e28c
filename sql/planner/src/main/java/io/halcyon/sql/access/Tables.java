package io.halcyon.sql.access;

import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.catalog.PartitionScheme;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.index.IndexedTable;
import io.halcyon.sql.statistics.TableProfile;
import io.halcyon.sql.value.BatchSource;
import java.util.function.DoublePredicate;
import org.jspecify.annotations.Nullable;

/// Where the executor gets rows of tables: the port that the table layer implements. One instance
/// serves the statements of one transaction, on its thread.
public interface Tables extends TableMetadata {
  /// For queries that read no tables.
  Tables NONE =
      new Tables() {
        @Override
        public TableProfile profile(RelationDescriptor relation) {
          throw new IllegalStateException("there are no tables");
        }

        @Override
        public IndexedTable indexes(RelationDescriptor relation) {
          throw new IllegalStateException("there are no tables");
        }

        @Override
        public PartitionScheme partitions(TableDescriptor table) {
          throw new IllegalStateException("there are no tables");
        }

        @Override
        public BatchSource open(TableAccess access, AccessPath path, EvaluationContext context) {
          throw new IllegalStateException("there are no tables");
        }
      };

  /// Reads.
  ///
  /// @param path a path that {@link AccessPathEnumerator} returned for this access
  BatchSource open(TableAccess access, AccessPath path, EvaluationContext context);

  /// Like {@link #open}, for an access that does not lock; but ends early if it is told to.
  ///
  /// @param goesOn is asked before each page, with the cost so far in the units of a path's
  default BatchSource openWhile(
      TableAccess access, AccessPath path, DoublePredicate goesOn, EvaluationContext context) {
    return open(access, path, context);
  }

  /// Reads rows that are to be grouped.
  ///
  /// @param groups over the relation's columns. What the table layer has grouped itself it puts
  ///   there while it is read; it returns the other rows
  default BatchSource openGrouped(
      TableAccess access, AccessPath path, GroupStates groups, EvaluationContext context) {
    return open(access, path, context);
  }

  /// Like {@link #open}; rows that are not among the first by a ranking may be left out.
  ///
  /// @param topN over columns that the access returns, by their indexes in the relation
  default BatchSource openRanked(
      TableAccess access, AccessPath path, TopN topN, EvaluationContext context) {
    return open(access, path, context);
  }

  /// Returns what locks the candidates of an access with a deferred lock.
  ///
  /// @param access its columns are those that are looked at
  default RowLocker locker(TableAccess access, EvaluationContext context) {
    throw new IllegalStateException("no rows are locked here");
  }

  /// Has the shards join. Returns null if they cannot now: the transaction has written in one of
  /// the ranges, or the fragment is too large.
  default @Nullable BatchSource openJoined(JoinAccess access, EvaluationContext context) {
    return null;
  }
}
