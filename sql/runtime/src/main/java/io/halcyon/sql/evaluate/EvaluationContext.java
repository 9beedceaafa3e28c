package io.halcyon.sql.evaluate;

import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The inputs of an evaluation besides its batch. It is only as thread-safe as the session.
///
/// @param parameters values of `$1`, `$2`, ...
/// @param outerRows the current rows of the enclosing queries, nearest first
/// @param expressionMemory accounts for the computed values
/// @param runtimeValues the values that enclosing operators have supplied, by slot
/// @param executorState what the statement keeps between its executions
/// @param slots those of the expression that is being evaluated
public record EvaluationContext(
    SessionContext session,
    List<@Nullable Object> parameters,
    Subqueries subqueries,
    List<@Nullable Object[]> outerRows,
    ExpressionMemory expressionMemory,
    Map<Integer, @Nullable Object> runtimeValues,
    ExecutorState executorState,
    BoundSlots slots) {
  public EvaluationContext(
      SessionContext session,
      List<@Nullable Object> parameters,
      Subqueries subqueries,
      List<@Nullable Object[]> outerRows,
      ExpressionMemory expressionMemory) {
    this(
        session,
        parameters,
        subqueries,
        outerRows,
        expressionMemory,
        Collections.<Integer, @Nullable Object>emptyMap(),
        ExecutorState.NONE,
        BoundSlots.NONE);
  }

  /// Returns the context of expressions that are known to have no subqueries.
  public static EvaluationContext withoutSubqueries(
      SessionContext session, List<@Nullable Object> parameters, ExpressionMemory memory) {
    Subqueries none =
        (_, _, _) -> {
          throw new IllegalStateException("an unexpected subquery");
        };
    return new EvaluationContext(session, parameters, none, List.of(), memory);
  }

  /// Runs subqueries.
  public interface Subqueries {
    /// Returns a function from a row index in a batch to the subquery's rows for that row. Nothing
    /// may run before the function is called.
    ///
    /// @param around the outer rows that the subquery may reference
    IntFunction<List<@Nullable Object[]>> rows(
        Subquery subquery, Batch around, EvaluationContext context);

    /// Returns whether a subquery has the same result for all outer rows and has already run.
    default boolean hasAnswered(Subquery subquery) {
      return false;
    }
  }

  /// Returns a copy for a statement that keeps state between its executions.
  public EvaluationContext keeping(ExecutorState state) {
    return new EvaluationContext(
        session, parameters, subqueries, outerRows, expressionMemory, runtimeValues, state, slots);
  }

  EvaluationContext withSlots(BoundSlots filled) {
    return new EvaluationContext(
        session,
        parameters,
        subqueries,
        outerRows,
        expressionMemory,
        runtimeValues,
        executorState,
        filled);
  }

  /// Returns a copy with another session.
  public EvaluationContext in(SessionContext other) {
    return new EvaluationContext(
        other,
        parameters,
        subqueries,
        outerRows,
        expressionMemory,
        runtimeValues,
        executorState,
        slots);
  }

  /// Returns the context of a subquery for one outer row.
  public EvaluationContext within(@Nullable Object[] row) {
    List<@Nullable Object[]> rows = new ArrayList<>();
    rows.add(row);
    rows.addAll(outerRows);
    return new EvaluationContext(
        session,
        parameters,
        subqueries,
        rows,
        expressionMemory,
        runtimeValues,
        executorState,
        slots);
  }

  /// Returns the context with one more runtime value.
  public EvaluationContext with(int slot, @Nullable Object value) {
    Map<Integer, @Nullable Object> values = new HashMap<>(runtimeValues);
    values.put(slot, value);
    return new EvaluationContext(
        session, parameters, subqueries, outerRows, expressionMemory, values, executorState, slots);
  }

  @Nullable Object runtimeValue(int slot) {
    if (!runtimeValues.containsKey(slot)) {
      throw new IllegalStateException("no operator has supplied runtime value " + slot);
    }
    return runtimeValues.get(slot);
  }
}
