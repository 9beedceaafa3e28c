package io.halcyon.sql.bound;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// What is wanted of one table.
///
/// @param columns which of the relation's columns to return, by index, in this order
/// @param conditions all of which a returned row meets. A `Column` of level 0 is an index among all
///   of the relation's columns; one of a higher level is in the rows around ({@code
///   EvaluationContext.outerRows}), as are parameters in the context: both are fixed while the
///   table is read. No aggregates, no set-returning calls
/// @param rowsMax how many rows will be taken at most, as far as known; `Long.MAX_VALUE` for all
/// @param lock how returned rows are locked; null if they are not
public record TableAccess(
    RelationDescriptor relation,
    List<Integer> columns,
    List<BoundExpression> conditions,
    long rowsMax,
    @Nullable RowLock lock) {
  public TableAccess {
    columns = List.copyOf(columns);
    conditions = List.copyOf(conditions);
  }

  /// Returns the access to all columns, without locks.
  public static TableAccess whole(
      RelationDescriptor relation, List<BoundExpression> conditions, long rowsMax) {
    List<Integer> all = IntStream.range(0, relation.columns().size()).boxed().toList();
    return new TableAccess(relation, all, conditions, rowsMax, null);
  }

  /// Returns the same with another lock.
  public TableAccess locking(@Nullable RowLock other) {
    return new TableAccess(relation, columns, conditions, rowsMax, other);
  }

  /// `FOR UPDATE`, `FOR SHARE`, and what a statement locks that changes rows.
  ///
  /// @param namedOnly whether it is of rows that are to be changed. Commits check those, so the
  ///   transaction decides which are worth locking before
  /// @param deferred whether the rows are only candidates, of which a `RowLocker` locks those that
  ///   the query returns
  public record RowLock(
      LockStrength strength, LockWait policy, boolean namedOnly, boolean deferred) {
    /// Of rows that are to be deleted.
    public static final RowLock REMOVAL = new RowLock(LockStrength.UPDATE, LockWait.WAIT, true);

    /// Of rows that are to be updated; upgraded if a key column turns out to change.
    public static final RowLock CHANGE =
        new RowLock(LockStrength.NO_KEY_UPDATE, LockWait.WAIT, true);

    public RowLock(LockStrength strength, LockWait policy, boolean namedOnly) {
      this(strength, policy, namedOnly, false);
    }

    public RowLock defer() {
      return new RowLock(strength, policy, namedOnly, true);
    }

    /// Returns the strength as SQL spells it.
    public String words() {
      return strength.words();
    }
  }

  /// Returns the columns that are returned or that predicates use.
  public Set<Integer> neededColumns() {
    Set<Integer> needed = new HashSet<>(columns);
    conditions.forEach(condition -> BoundTrees.addColumns(condition, needed));
    return needed;
  }
}
