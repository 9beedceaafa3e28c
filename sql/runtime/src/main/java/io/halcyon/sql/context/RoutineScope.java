package io.halcyon.sql.context;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The function, procedure or block whose body contains the statement.
public interface RoutineScope {
  /// Returns the function or procedure whose body contains the statement; null if there is none.
  @Nullable FunctionDescriptor runningFunction();

  /// Like {@link #runningFunction}, as it was resolved for its call.
  @Nullable Routine runningRoutine();

  /// Returns the user that has called the innermost `SECURITY DEFINER` routine; null outside any.
  @Nullable String definerCaller();

  /// Returns the value of a variable of the enclosing PL/pgSQL block, or of one of its fields; null
  /// if there is none with this name.
  ///
  /// @param required whether the name must be a variable, so that a missing field is an error
  @Nullable BoundExpression variable(List<String> name, boolean required, Position at);

  /// Returns whether a {@link #variable} takes precedence over a column of the same name.
  boolean variablesHideColumns();

  /// Returns the enclosing trigger's transition table with this name, or null.
  BoundQuery.@Nullable TransitionTable transitionTable(String name);

  /// Runs the body of a function that is {@linkplain FunctionCalls#call called}.
  @Nullable Object runBody(
      Routine routine, @Nullable Object[] arguments, @Nullable TriggerContext triggerContext);

  /// Evaluates the body of a function for {@link FunctionCalls#callForAll}.
  @Nullable Vector runBodyForAll(Routine routine, Batch arguments);

  /// Runs work whose results a table stores, or which decides what it stores. No exception handler
  /// within it catches a refusal or a lack of resources, since the handler's value is not the one
  /// that PostgreSQL would compute.
  <R extends @Nullable Object> R storing(Supplier<R> work);

  /// Returns the context that an error of the statement would get from the running routines; null
  /// if there are none, or if one of them has an exception handler around the statement.
  @Nullable String unhandledErrorContext();

  /// Is in no routine, and refuses to run one.
  RoutineScope NONE =
      new RoutineScope() {
        @Override
        public @Nullable Vector runBodyForAll(Routine routine, Batch arguments) {
          return null;
        }

        @Override
        public <R extends @Nullable Object> R storing(Supplier<R> work) {
          return work.get();
        }

        @Override
        public @Nullable String unhandledErrorContext() {
          return null;
        }

        @Override
        public @Nullable String definerCaller() {
          return null;
        }

        @Override
        public @Nullable Routine runningRoutine() {
          return null;
        }

        @Override
        public @Nullable FunctionDescriptor runningFunction() {
          return null;
        }

        @Override
        public @Nullable BoundExpression variable(
            List<String> name, boolean required, Position at) {
          return null;
        }

        @Override
        public boolean variablesHideColumns() {
          return false;
        }

        @Override
        public BoundQuery.@Nullable TransitionTable transitionTable(String name) {
          return null;
        }

        @Override
        public @Nullable Object runBody(
            Routine routine,
            @Nullable Object[] arguments,
            @Nullable TriggerContext triggerContext) {
          throw SqlError.unsupported("a user's function outside of a session");
        }
      };
}
