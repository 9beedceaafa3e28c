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

/// What an evaluation may look at besides its batch. Not thread-safe where the session is not.
///
/// @param parameters values of `$1`, `$2`, ...
/// @param outerRows the rows of the queries around this one, the nearest first
/// @param expressionMemory for the values that are made
/// @param runtimeValues what enclosing operators have supplied, by slot
public record EvaluationContext(
    SessionContext session,
    List<@Nullable Object> parameters,
    Subqueries subqueries,
    List<@Nullable Object[]> outerRows,
    ExpressionMemory expressionMemory,
    Map<Integer, @Nullable Object> runtimeValues) {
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
        Collections.<Integer, @Nullable Object>emptyMap());
  }

  /// Runs the queries within expressions.
  public interface Subqueries {
    /// Returns what gives all rows of a subquery for a row of a batch, by that one's number.
    /// Nothing may be run before it is asked.
    ///
    /// @param around the rows that the subquery may look at
    IntFunction<List<@Nullable Object[]>> rows(
        Subquery subquery, Batch around, EvaluationContext context);

    /// Returns whether a subquery has the same rows for all rows around it, and has been run.
    default boolean hasAnswered(Subquery subquery) {
      return false;
    }
  }

  /// Returns the same in another session.
  public EvaluationContext in(SessionContext other) {
    return new EvaluationContext(
        other, parameters, subqueries, outerRows, expressionMemory, runtimeValues);
  }

  /// Returns the context for a query within an expression, evaluated for one row.
  public EvaluationContext within(@Nullable Object[] row) {
    List<@Nullable Object[]> rows = new ArrayList<>();
    rows.add(row);
    rows.addAll(outerRows);
    return new EvaluationContext(
        session, parameters, subqueries, rows, expressionMemory, runtimeValues);
  }

  /// Returns the context with one more runtime value.
  public EvaluationContext with(int slot, @Nullable Object value) {
    Map<Integer, @Nullable Object> values = new HashMap<>(runtimeValues);
    values.put(slot, value);
    return new EvaluationContext(
        session, parameters, subqueries, outerRows, expressionMemory, values);
  }

  @Nullable Object runtimeValue(int slot) {
    if (!runtimeValues.containsKey(slot)) {
      throw new IllegalStateException("no operator has supplied runtime value " + slot);
    }
    return runtimeValues.get(slot);
  }
}
