package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.sql.statement.PositionedCursor;
import io.halcyon.sql.statement.Rows;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The session's cursors, which a routine opens and reads by name. Owned by the session's thread.
public interface RoutineCursors {
  /// Open rows that may outlast the variables whose values their query captured.
  ///
  /// @param bytes the size of those values, plus the query's text if it is dynamic
  record OpenQuery(Rows rows, long bytes) {}

  /// Opens a cursor.
  ///
  /// @param query the text that `pg_cursors` shows
  /// @throws SqlError 42P03 if the name is in use
  void open(String name, String query, boolean scrolls, Supplier<OpenQuery> opener);

  /// Returns a name for a cursor whose variable has none.
  String newName();

  /// Returns a declared cursor, ignoring the protocol's portals.
  ///
  /// @throws SqlError 34000 if there is none
  PositionedCursor declared(String name);

  /// @param name null for all cursors
  void close(@Nullable String name);
}
