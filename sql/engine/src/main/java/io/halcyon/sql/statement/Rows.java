package io.halcyon.sql.statement;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.value.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a statement, read a batch at a time. DML has already run when its result is
/// returned, but a query calls its functions as its rows are read. Owned by the connection's
/// thread.
public interface Rows extends AutoCloseable {
  List<OutputColumn> columns();

  /// Returns more rows, at least one; null when there are no more.
  @Nullable Batch next();

  /// Like {@link #next}, for a cursor. It may return more than `wanted` rows, but locks no more
  /// than that.
  default @Nullable Batch next(long wanted) {
    return next();
  }

  /// Completes the table reads of a locking query, but leaves the rows to be locked when they are
  /// fetched.
  ///
  /// @return false, without effect, if this is not a locking query
  default boolean detachFromTables() {
    return false;
  }

  /// Returns the rows that an autocommit statement learns only from its commit; null if there are
  /// none. They follow all others.
  default @Nullable Batch afterCommit() {
    return null;
  }

  /// Returns the command tag, such as `INSERT 0 1`. It is final once the last batch has been read.
  ///
  /// @param returned the number of rows sent to the client, for `SELECT`
  String tag(long returned);

  /// Fixes the snapshot now, however late the first row is read.
  default void takeSnapshot() {}

  /// Lets the rows outlast the commit of their transaction (`WITH HOLD`). The caller must then
  /// close them.
  default void hold() {
    throw new IllegalStateException("these are not the rows of a whole statement");
  }

  /// Returns memory for buffering rows to read again, which is released when this result is closed.
  default OperatorMemory bufferMemory() {
    throw new IllegalStateException("these are not the rows of a whole statement");
  }

  /// Returns whether the rows are still open: neither closed nor ended with their transaction or
  /// savepoint.
  default boolean isOpen() {
    return true;
  }

  @Override
  void close();
}
