package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.function.Polymorphism;
import io.halcyon.sql.plpgsql.Step;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates a function whose body is one expression or query over vectors of arguments
/// (docs/internals/sql-execution.md#functions). Owned by the session's thread.
///
/// @param sqlExecutor has the function's parameters in scope
record BatchedCall(Routine routine, PlpgsqlSqlExecutor sqlExecutor, Batch arguments) {
  /// Returns whether a call changes no settings, and takes and returns its values as they are.
  static boolean suits(Routine routine) {
    FunctionDescriptor function = routine.descriptor();
    return function.settings().isEmpty()
        && routine.definer() == null
        && !function.returnsSet()
        && !function.givesParameters()
        && !routine.returnsRow()
        && function.result() != Types.VOID.oid()
        && !Polymorphism.isPolymorphic(routine.signature().result())
        && !Lists.any(routine.parameters(), BatchedCall::needsConversion)
        && !Lists.any(routine.results(), BatchedCall::needsConversion);
  }

  private static boolean needsConversion(OutputColumn column) {
    return column.type().isRow() || column.type().domain() != null || column.modifier() >= 0;
  }

  /// Returns the results; null if the function must be called for each row.
  ///
  /// @param block the body; null for a SQL function
  @Nullable Vector run(Step.@Nullable Block block) {
    Variables variables = sqlExecutor.variables();
    List<Variables.Variable> parameters = new ArrayList<>();
    for (int i = 1; i <= arguments.columns().size(); i++) {
      parameters.add(variables.target(List.of("$" + i)));
    }
    if (block == null) {
      List<Statement> statements = sqlExecutor.statements(routine.descriptor().body());
      return statements.size() == 1 && statements.getFirst() instanceof Query query
          ? evaluate(query, 1, parameters)
          : null;
    }
    if (!(block.declarations().isEmpty()
        && block.handlers().isEmpty()
        && block.steps().size() == 1
        && block.steps().getFirst().step() instanceof Step.Return(String expression)
        && expression != null)) {
      return null;
    }
    return variables.<@Nullable Vector>inNewScope(
        null,
        () -> {
          var _ = variables.declare("found", Types.BOOL, false);
          // A variable's name need not be valid in a query.
          return sqlExecutor.named(expression) == null
              ? evaluate(
                  sqlExecutor.singleStatement(sqlExecutor.texts().expression(expression).query()),
                  0,
                  parameters)
              : null;
        });
  }

  private @Nullable Vector evaluate(
      Statement query, int rowsMax, List<Variables.Variable> parameters) {
    RoutineStatementCache.Bound bound = sqlExecutor.bindStatic(query, rowsMax);
    if (bound == null
        || !parameters.containsAll(bound.variables())
        || !Lists.map(bound.prepared().columns(), OutputColumn::type)
            .equals(Lists.map(routine.results(), OutputColumn::type))) {
      return null;
    }
    List<Vector> columns =
        Lists.map(bound.variables(), each -> arguments.columns().get(parameters.indexOf(each)));
    return sqlExecutor
        .environment()
        .session()
        .engine()
        .evaluateAll(
            bound.prepared(),
            new Batch(arguments.size(), columns),
            bound.context(),
            sqlExecutor.memory());
  }
}
