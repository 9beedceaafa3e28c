package io.halcyon.sql.statement;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.value.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a statement returns, a batch at a time. Statements that change something have done so when
/// this is handed out. Owned by the connection's thread.
public interface Rows extends AutoCloseable {
  List<OutputColumn> columns();

  /// Returns more rows, at least one; null when there are no more.
  @Nullable Batch next();

  /// As {@link #next}, for a cursor: more rows may come than it wants, but no more are locked.
  default @Nullable Batch next(long wanted) {
    return next();
  }

  /// Reads all that the rows need of tables, but leaves them to be locked when they are fetched.
  ///
  /// @return false if they are not such rows; nothing has happened then
  default boolean detachFromTables() {
    return false;
  }

  /// Returns the rows that an autocommit statement learns only from its commit; null if there are
  /// none. They follow all others.
  default @Nullable Batch afterCommit() {
    return null;
  }

  /// Returns the command tag, such as `INSERT 0 1`; complete when the last batch was taken.
  ///
  /// @param returned how many rows were handed to the client, for `SELECT`
  String tag(long returned);

  /// Makes them the rows of this moment, however late the first is asked for.
  default void takeSnapshot() {}

  /// Lets the rows outlast the commit of their transaction; they must be closed then.
  default void hold() {
    throw new IllegalStateException("these are not the rows of a whole statement");
  }

  /// Returns room for rows that are kept to be read again, until these are closed.
  default OperatorMemory room() {
    throw new IllegalStateException("these are not the rows of a whole statement");
  }

  /// Returns whether the rows have not ended with their transaction or savepoint, nor been closed.
  default boolean isOpen() {
    return true;
  }

  @Override
  void close();
}
