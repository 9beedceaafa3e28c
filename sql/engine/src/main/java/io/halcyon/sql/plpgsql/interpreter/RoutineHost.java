package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.StatementExecutor;
import io.halcyon.sql.type.SqlType;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What the body of a `DO`, procedure or function needs of the session in which it runs. Owned by
/// the session's thread.
public interface RoutineHost {
  StatementExecutor engine();

  Settings settings();

  RoutineCursors cursors();

  CallStack callStack();

  RoutineStatementCache statementCache();

  /// Returns the name of the user who has connected.
  String sessionUser();

  /// Returns the context of a statement.
  ///
  /// @param variables null if no variables are in scope
  SessionContext context(@Nullable VariableResolver variables);

  default SessionContext context() {
    return context(null);
  }

  /// Looks up names or privileges, as {@link StatementExecutor#lookUp} does.
  <T> T lookUp(Function<SessionContext, T> lookup);

  /// Parses a value from text, and resolves any object name in it.
  Object parse(SqlType type, String text);

  void savepoint(String name);

  void rollbackTo(String name);

  void release(String name);

  /// Returns whether the session runs a statement itself, instead of the engine.
  boolean isUtility(Statement statement);

  /// Runs `SET`, `RESET`, `SET CONSTRAINTS` or `NOTIFY`.
  ///
  /// @param client gets the notices; null inside a function
  void runUtility(SessionStatement statement, @Nullable Client client);

  /// Opens the rows of a utility statement that executes a prepared statement.
  ///
  /// @throws SqlError 0A000 for any other utility statement
  Rows openUtility(Statement statement);

  /// Returns the statement that an `EXECUTE` names.
  Statement statementOf(SessionStatement.Execute execute);

  /// Sends the client the notices of the statement that has just succeeded.
  void sendNotices(Client client);
}
