package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statement.StackDepth;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The functions, procedures and `DO` blocks that a session is running, for the context of errors
/// and for `PG_CONTEXT`. Owned by the session's thread.
public final class CallStack {
  private final Deque<Supplier<String>> frames = new ArrayDeque<>();

  private final StackDepth depth = new StackDepth();
  private @Nullable Routine running;
  private @Nullable String definerCaller;
  private boolean storing;
  private int blocksWithHandlers;

  /// Returns the limit on nested calls.
  StackDepth depth() {
    return depth;
  }

  /// Returns the innermost function or procedure whose body is being run.
  public @Nullable Routine running() {
    return running;
  }

  void setRunning(@Nullable Routine routine) {
    running = routine;
  }

  /// See {@link io.halcyon.sql.context.RoutineScope#definerCaller}.
  public @Nullable String definerCaller() {
    return definerCaller;
  }

  /// Runs a `SECURITY DEFINER` routine that a user has called.
  <R extends @Nullable Object> R calledBy(String user, Supplier<R> routine) {
    String outer = definerCaller;
    definerCaller = user;
    try {
      return routine.get();
    } finally {
      definerCaller = outer;
    }
  }

  /// See {@link io.halcyon.sql.context.RoutineScope#storing}.
  public <R extends @Nullable Object> R storing(Supplier<R> work) {
    boolean before = storing;
    storing = true;
    try {
      return work.get();
    } finally {
      storing = before;
    }
  }

  /// Runs the statements of a block that has exception handlers.
  <R extends @Nullable Object> R withHandlers(Supplier<R> work) {
    blocksWithHandlers++;
    try {
      return work.get();
    } finally {
      blocksWithHandlers--;
    }
  }

  /// See {@link io.halcyon.sql.context.RoutineScope#unhandledErrorContext}.
  public @Nullable String unhandledErrorContext() {
    return frames.isEmpty() || blocksWithHandlers > 0 ? null : describe();
  }

  /// Returns whether an error must pass all exception handlers, because of {@link #storing}.
  boolean passesHandlers(SqlError error) {
    return storing
        && !error.isRaised()
        && (error.origin() == SqlError.Origin.REFUSAL
            || (error.sqlState().equals(SqlState.FEATURE_NOT_SUPPORTED)
                && error.origin() != SqlError.Origin.CONVERSION)
            || error.sqlState().startsWith("53"));
  }

  /// Enters a routine.
  ///
  /// @param frame describes it and the statement that it has reached
  void push(Supplier<String> frame) {
    frames.push(frame);
  }

  void pop() {
    var _ = frames.pop();
  }

  /// Returns a line for each frame, the innermost first.
  String describe() {
    return frames.stream().map(Supplier::get).collect(Collectors.joining("\n"));
  }

  /// Returns an error with this stack as its context, unless an inner frame has set one.
  SqlError attachTo(SqlError error) {
    return error.context() == null ? error.withContext(describe()) : error;
  }
}
