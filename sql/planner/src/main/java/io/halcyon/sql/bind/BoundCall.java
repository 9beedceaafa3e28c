package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.bound.BoundDml.Target;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntPredicate;

/// A bound `CALL` statement.
///
/// @param call the call, with an argument for each parameter of the procedure, including `OUT`
///   parameters
/// @param parameters the types of the statement's parameters
public record BoundCall(BoundExpression.Call call, List<SqlType> parameters) {
  /// @param declared the types of the first parameters. A type is inferred if it is `unknown`, or
  ///   `void`, which pgjdbc sends for `OUT` parameters
  /// @throws SqlError if the statement is invalid
  public static BoundCall of(
      RoutineStatement.CallProcedure statement,
      Catalog catalog,
      Function<RelationDescriptor, Target> targets,
      SessionContext session,
      List<SqlType> declared) {
    List<SqlType> types =
        Lists.map(declared, type -> type.equals(Types.VOID) ? Types.UNKNOWN : type);
    BindContext context = new BindContext(catalog, session, types, false, targets);
    ExpressionBinder expressions =
        new ExpressionBinder(context, new Scope(null), Clause.CALL, new QueryBinder(context));
    BoundExpression.Call call =
        new CallBinder(expressions, context).procedure((Expression.Call) statement.call());
    if (BoundTrees.has(call, BoundExpression.Subquery.class)) {
      throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, "cannot use subquery in CALL argument");
    }
    return new BoundCall(call, context.parameters.decided());
  }

  /// Returns a single-row query that yields the procedure id, followed by the input arguments.
  ///
  /// @param takes whether the parameter at an index is an input
  public BoundQuery arguments(IntPredicate takes) {
    List<BoundExpression> values = new ArrayList<>();
    values.add(new BoundExpression.Constant(call.at(), Types.INT4, -1, call.function().id()));
    for (int i = 0; i < call.arguments().size(); i++) {
      if (takes.test(i)) {
        values.add(call.arguments().get(i));
      }
    }
    return new BoundQuery.Project(
        new BoundQuery.SingleRow(),
        Lists.map(values, each -> new OutputColumn("", each.type(), -1)),
        values);
  }

  /// Returns the procedure id of a query built by {@link #arguments}.
  public static int procedure(BoundQuery arguments) {
    BoundExpression id = ((BoundQuery.Project) arguments).expressions().getFirst();
    return (Integer) Objects.requireNonNull(((BoundExpression.Constant) id).value());
  }
}
