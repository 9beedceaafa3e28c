package io.halcyon.sql.access;

import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupStates;
import java.util.List;
import java.util.function.DoublePredicate;

/// Where the executor gets rows of tables: the port that the table layer implements. One instance
/// serves the statements of one transaction, on its thread.
public interface Tables {
  /// For queries that read no tables.
  Tables NONE =
      new Tables() {
        @Override
        public List<AccessPath> paths(TableAccess access) {
          throw new IllegalStateException("there are no tables");
        }

        @Override
        public List<BoundExpression> bounding(TableAccess access, AccessPath path) {
          throw new IllegalStateException("there are no tables");
        }

        @Override
        public BatchSource open(TableAccess access, AccessPath path, EvaluationContext context) {
          throw new IllegalStateException("there are no tables");
        }
      };

  /// Returns the ways to do an access, the cheapest first; at least one.
  List<AccessPath> paths(TableAccess access);

  /// Returns whether it does no harm to read rows that are not wanted: who also writes may lose to
  /// a change of any of them.
  default boolean readsFreely() {
    return false;
  }

  /// Returns which of an access's conditions bound what is read; the others are checked on each
  /// row.
  ///
  /// @param path one of {@link #paths} for this access
  List<BoundExpression> bounding(TableAccess access, AccessPath path);

  /// Reads.
  ///
  /// @param path one of {@link #paths} for this access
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
  /// @param ranking over columns that the access returns, by their indexes in the relation
  default BatchSource openRanked(
      TableAccess access, AccessPath path, Ranking ranking, EvaluationContext context) {
    return open(access, path, context);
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

  /// Returns what locks the candidates of an access with a deferred lock.
  ///
  /// @param access its columns are those that are looked at
  default RowLocker locker(TableAccess access, EvaluationContext context) {
    throw new IllegalStateException("no rows are locked here");
  }
}
