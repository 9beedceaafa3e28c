package io.halcyon.sql.bound;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A request to read one table.
///
/// @param columns the indexes of the relation's columns to return, in output order
/// @param conditions the predicates that every returned row satisfies. A `Column` of level 0 is an
///   index among all of the relation's columns. One of a higher level refers to an outer row
///   ({@code EvaluationContext.outerRows}). Outer rows and parameters are constant during the scan.
///   No aggregates or set-returning calls are allowed
/// @param rowsMax the most rows that the caller will consume, if known; `Long.MAX_VALUE` for all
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

  /// Returns an access to all columns, without locks.
  public static TableAccess whole(
      RelationDescriptor relation, List<BoundExpression> conditions, long rowsMax) {
    List<Integer> all = IntStream.range(0, relation.columns().size()).boxed().toList();
    return new TableAccess(relation, all, conditions, rowsMax, null);
  }

  /// Returns a copy with another lock.
  public TableAccess locking(@Nullable RowLock other) {
    return Objects.equals(lock, other)
        ? this
        : new TableAccess(relation, columns, conditions, rowsMax, other);
  }

  /// A row lock of `FOR UPDATE`, `FOR SHARE` or DML.
  ///
  /// @param namedOnly whether the lock is for rows that DML will change. The commit validates those
  ///   rows, so the transaction decides which are worth locking earlier
  /// @param deferred whether the rows are only candidates, and a `RowLocker` locks those that the
  ///   query returns
  public record RowLock(
      LockStrength strength, LockWait policy, boolean namedOnly, boolean deferred) {
    /// The lock for rows to be deleted.
    public static final RowLock REMOVAL = new RowLock(LockStrength.UPDATE, LockWait.WAIT, true);

    /// The lock for rows to be updated. It is upgraded if a key column turns out to change.
    public static final RowLock CHANGE =
        new RowLock(LockStrength.NO_KEY_UPDATE, LockWait.WAIT, true);

    public RowLock(LockStrength strength, LockWait policy, boolean namedOnly) {
      this(strength, policy, namedOnly, false);
    }

    /// Returns whether this is the lock of a `DELETE`.
    public boolean removes() {
      return namedOnly && strength == LockStrength.UPDATE;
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
