package io.halcyon.sql.session;

import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TransactionStatement;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.monitor.StatementText;
import io.halcyon.sql.plpgsql.interpreter.ProcedureCall;
import io.halcyon.sql.statement.Cursor;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Describes and runs utility statements, which the session runs itself instead of the engine, for
/// a protocol that describes statements before it runs them. Owned by the session's thread.
public final class UtilityStatements {
  private final SqlSession session;
  private final SessionExecutor executor;
  private final CursorStatements cursors;
  private final SessionStatements sessionStatements;

  UtilityStatements(
      SqlSession session,
      SessionExecutor executor,
      CursorStatements cursors,
      SessionStatements sessionStatements) {
    this.session = session;
    this.executor = executor;
    this.cursors = cursors;
    this.sessionStatements = sessionStatements;
  }

  /// Returns whether the session runs a statement itself.
  public static boolean isUtility(Statement statement) {
    return statement instanceof TransactionStatement
        || statement instanceof SessionStatement
        || NamedStatements.executes(statement)
        || statement instanceof DataStatement.Copy
        || statement instanceof RoutineStatement.Do
        || statement instanceof RoutineStatement.CallProcedure;
  }

  /// Returns a statement's parameter types. Only `DECLARE CURSOR` and `CALL` have parameters.
  ///
  /// @param declared the types of the first parameters; `unknown` for those to infer
  public List<SqlType> parameters(Statement statement, List<SqlType> declared) {
    return switch (statement) {
      case SessionStatement.DeclareCursor declare ->
          Objects.requireNonNull(session.prepare(declare.query(), declared)).parameters();
      case RoutineStatement.CallProcedure call -> prepared(call, declared).parameters();
      default -> List.of();
    };
  }

  private Prepared prepared(RoutineStatement.CallProcedure call, List<SqlType> declared) {
    session.requireNotAborted();
    return session.bind(TransactionReplay.Kind.BINDING, () -> executor.prepare(call, declared));
  }

  /// Returns a statement's result columns; empty if it returns no rows.
  ///
  /// @param types as returned by {@link #parameters}
  public List<OutputColumn> columns(Statement statement, List<SqlType> types) {
    return statement instanceof RoutineStatement.CallProcedure call
        ? ProcedureCall.columns(prepared(call, types).procedure())
        : sessionStatements.columns(statement);
  }

  /// Returns the columns of a cursor that was declared; null if there is none of that name.
  public @Nullable List<OutputColumn> columnsOfCursor(String name) {
    return cursors.columns(name);
  }

  /// Lets `FETCH` and `MOVE` go forward in the protocol's portals.
  ///
  /// @param portals returns a portal's rows by its name; null if there are none
  public void fetchAlsoFrom(Function<String, @Nullable Cursor> portals) {
    cursors.fetchAlsoFrom(portals);
  }

  /// Runs a utility statement.
  ///
  /// @param types as returned by {@link #parameters}
  /// @param last whether it is the last statement of its message
  public void run(
      Statement statement,
      @Nullable StatementText text,
      List<SqlType> types,
      @Nullable Object[] values,
      Client client,
      boolean last) {
    // As in PostgreSQL, a procedure that begins a pipeline may commit.
    run(statement, text, types, values, client, true, last);
  }

  /// @param mayCommit false in a batch, which is one transaction
  void run(
      Statement statement,
      @Nullable StatementText text,
      List<SqlType> types,
      @Nullable Object[] values,
      Client client,
      boolean mayCommit,
      boolean last) {
    session.beginStatement();
    if (statement instanceof SessionStatement.DeclareCursor declare) {
      session.requireNotAborted();
      session.runStep(
          statement,
          text,
          SizeEstimator.of(values),
          false,
          client,
          to -> cursors.declare(declare, types, values, to));
    } else if (statement instanceof RoutineStatement routine) {
      List<TypedValue> parameters =
          IntStream.range(0, types.size())
              .mapToObj(i -> new TypedValue(types.get(i), values[i]))
              .toList();
      session.runStep(
          statement,
          text,
          SizeEstimator.of(values),
          last,
          client,
          to -> session.run(routine, parameters, to, mayCommit, last, last));
    } else {
      session.run(statement, text, client, last && !NamedStatements.executes(statement), false);
    }
  }
}
