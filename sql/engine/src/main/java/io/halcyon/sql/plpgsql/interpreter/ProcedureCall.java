package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.StatementExecutor;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.value.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One `CALL`, with its procedure resolved and its arguments evaluated
/// (docs/internals/sql-execution.md#functions). Owned by the session's thread.
///
/// @param arguments the values of the input parameters
public record ProcedureCall(
    RoutineStatement.CallProcedure statement,
    PlpgsqlEnvironment environment,
    Routine procedure,
    @Nullable Object[] arguments) {
  /// Evaluates the arguments in the current transaction.
  ///
  /// @param parameters the statement's parameters
  /// @param variables null if no variables are in scope
  public static ProcedureCall of(
      RoutineStatement.CallProcedure statement,
      PlpgsqlEnvironment environment,
      List<TypedValue> parameters,
      @Nullable Variables variables) {
    StatementExecutor engine = environment.session().engine();
    RoutineHost session = environment.session();
    RoutineStatementCache.Bound bound =
        variables != null && parameters.isEmpty()
            ? session.statementCache().bind(session, statement, 0, variables)
            : null;
    if (bound == null) {
      SessionContext context = session.context(variables);
      bound =
          new RoutineStatementCache.Bound(
              engine.prepareFor(statement, parameters, context),
              parameters.stream().map(TypedValue::value).toArray(),
              List.of(),
              context);
    }
    Prepared prepared = bound.prepared();
    try (Rows rows = engine.execute(prepared, bound.parameters(), bound.context())) {
      @Nullable Object[] row = Objects.requireNonNull(rows.next()).row(0);
      return new ProcedureCall(
          statement, environment, prepared.procedure(), Arrays.copyOfRange(row, 1, row.length));
    }
  }

  /// Returns the columns of the row that a procedure returns; none if it returns nothing.
  public static List<OutputColumn> columns(Routine procedure) {
    return procedure.descriptor().givesParameters()
        ? Lists.map(
            procedure.results(),
            each -> new OutputColumn(each.name(), each.type().declaredAs(null), -1))
        : List.of();
  }

  /// Returns the names of the variables that are passed for the output parameters.
  ///
  /// @throws SqlError 42601 if the argument of an output parameter is not a variable
  List<List<String>> targets() {
    List<Expression> given = ((Expression.Call) statement.call()).arguments().values();
    List<FunctionDescriptor.Parameter> parameters = procedure.descriptor().parameters();
    List<List<String>> targets = new ArrayList<>();
    for (int i = 0; i < parameters.size(); i++) {
      String name = parameters.get(i).name();
      if (!parameters.get(i).mode().gives()) {
        continue;
      }
      if (!(argument(given, i, name) instanceof Expression.ColumnRef variable)) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR,
            "procedure parameter %s is an output parameter but corresponding argument is not writable"
                .formatted(name.isEmpty() ? i + 1 : "\"" + name + "\""));
      }
      targets.add(variable.parts());
    }
    return targets;
  }

  private static @Nullable Expression argument(List<Expression> given, int place, String name) {
    for (int i = 0; i < given.size(); i++) {
      if (given.get(i) instanceof Expression.NamedArgument named) {
        if (named.name().equals(name)) {
          return named.value();
        }
      } else if (i == place) {
        return given.get(i);
      }
    }
    return null;
  }

  /// Runs the body, and returns the output parameters.
  public PlpgsqlSqlExecutor.Result run() {

    Object result = FunctionRunner.run(environment, procedure, arguments, null);
    List<OutputColumn> columns = columns(procedure);
    if (columns.isEmpty()) {
      return PlpgsqlSqlExecutor.Result.NONE;
    }
    @Nullable Object[] row =
        procedure.returnsRow() && result instanceof Row several
            ? several.values()
            : Arrays.copyOf(new @Nullable Object[] {result}, columns.size());
    return new PlpgsqlSqlExecutor.Result(
        columns, Batches.of(List.<@Nullable Object[]>of(row), columns), 1, false, List.of());
  }
}
