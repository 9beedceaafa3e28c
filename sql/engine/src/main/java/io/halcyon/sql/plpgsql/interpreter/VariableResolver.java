package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.context.RoutineScope;
import io.halcyon.sql.error.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Resolves the names of a routine's variables and transition tables for the binder.
public interface VariableResolver {
  /// See {@link RoutineScope#variable}.
  @Nullable BoundExpression value(List<String> name, boolean required, Position at);

  /// See {@link RoutineScope#variablesHideColumns}.
  boolean hideColumns();

  /// See {@link RoutineScope#transitionTable}.
  BoundQuery.@Nullable TransitionTable table(String name);
}
