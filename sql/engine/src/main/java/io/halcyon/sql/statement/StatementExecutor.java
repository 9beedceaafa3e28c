package io.halcyon.sql.statement;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.auth.audit.SessionAudit;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Binds and executes statements. It is all that the body of a function needs of an engine. Every
/// call blocks until it is done, and throws {@link SqlError} if it fails. Owned by one thread.
public interface StatementExecutor {
  /// Prepares a query, a DML or DDL statement, or an `EXPLAIN`.
  ///
  /// @param declared the types of the first parameters; `unknown` for those to infer
  Prepared prepare(Statement statement, List<SqlType> declared, SessionContext context);

  /// Returns the parameter types of a statement, without running it or checking privileges.
  default List<SqlType> parametersOf(
      Statement statement, List<SqlType> declared, SessionContext context) {
    return prepare(statement, declared, context).parameters();
  }

  /// Returns whether preparing a statement again would give the same result.
  boolean isCurrent(Prepared prepared, SessionContext context);

  /// Looks up names or privileges in the catalog that {@link #prepare} would use.
  <T> T lookUp(SessionContext context, Function<SessionContext, T> lookup);

  /// Runs a prepared statement in the current transaction. Rebinds a statement that was prepared
  /// for an older catalog version.
  ///
  /// @param parameters the values, in the physical representation of their types
  Rows execute(Prepared prepared, @Nullable Object[] parameters, SessionContext context);

  /// Like {@link #execute}, for an autocommit statement itself, as opposed to the queries that
  /// evaluate its arguments. The caller commits next, so the statement may get a cheaper
  /// transaction.
  default Rows executeLast(
      Prepared prepared, @Nullable Object[] parameters, SessionContext context) {
    return execute(prepared, parameters, context);
  }

  /// Like {@link #execute}, for a statement in a routine's body. A query that is a single
  /// expression is evaluated at once, without a plan.
  default Rows executeInRoutine(
      Prepared prepared, @Nullable Object[] parameters, SessionContext context) {
    return execute(prepared, parameters, context);
  }

  /// Returns the value of a query that is a single expression, if that needs no statement of its
  /// own. Otherwise returns null, and the caller must {@linkplain #executeInRoutine execute} it.
  ///
  /// @param prepared {@linkplain #isCurrent is current} in this context
  /// @param memory accounts for intermediate values
  @Nullable TypedValue evaluate(
      Prepared prepared,
      @Nullable Object[] parameters,
      SessionContext context,
      MemoryBudget memory);

  /// Like {@link #evaluate}, for many rows of parameters, and also for a query that reads by keys.
  /// Returns null if a row fails.
  default @Nullable Vector evaluateAll(
      Prepared prepared, Batch parameters, SessionContext context, MemoryBudget memory) {
    return null;
  }

  /// Runs the checks of keys that the inserts of routines have left for later. Call it before an
  /// effect that their failure would not undo.
  void flushInserts();

  /// Opens a memory budget for a statement that the session runs itself. The budget also reports
  /// cancellation, and the caller closes it.
  MemoryBudget memory();

  /// Returns the engine's services as the last statement left them. They outlive its transaction,
  /// for example to write the names in values of type `regclass`.
  SessionServices lastStatementServices();

  SessionAudit audit();

  /// Prepares a statement for given parameter values.
  ///
  /// @throws SqlError 42P02 if the statement has more parameters than are given
  default Prepared prepareFor(Statement statement, List<TypedValue> using, SessionContext context) {
    Prepared prepared = prepare(statement, using.stream().map(TypedValue::type).toList(), context);
    if (prepared.parameters().size() > using.size()) {
      throw new SqlError(
          SqlState.UNDEFINED_PARAMETER, "there is no parameter $" + (using.size() + 1));
    }
    List<SqlType> given = Lists.map(using, TypedValue::type);
    List<SqlType> held = new ArrayList<>(given);
    for (int i = 0; i < prepared.parameters().size(); i++) {
      held.set(i, asHeld(given.get(i), prepared.parameters().get(i)));
    }
    return held.equals(given) ? prepared : prepare(statement, held, context);
  }

  /// A row that was created before its type was altered has its fields in their old positions.
  private static SqlType asHeld(SqlType was, SqlType now) {
    return was.isComposite() && !was.hasFieldsOf(now) ? Types.RECORD.withFields(was.fields()) : was;
  }
}
