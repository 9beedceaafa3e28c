package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Expands set-returning functions in a select list. Each input row is joined with the functions'
/// results in lockstep, and shorter results are padded with NULLs. An input row is dropped if all
/// results are empty. A call with set-returning arguments is expanded in a later pass, over the
/// rows that its arguments produce.
final class SetCalls {
  // The result column of each expanded call.
  private final Map<BoundExpression, BoundExpression> results = new HashMap<>();
  private BoundQuery rows;

  SetCalls(BoundQuery input) {
    this.rows = input;
  }

  /// Returns the input with the results of the calls expanded so far appended as columns.
  BoundQuery rows() {
    return rows;
  }

  /// Projects expressions over the input, expanding the set-returning calls in them.
  BoundQuery project(List<OutputColumn> columns, List<BoundExpression> expressions) {
    List<BoundExpression> rewritten = call(expressions);
    return new BoundQuery.Project(rows, columns, rewritten);
  }

  /// Expands the calls in the expressions, and returns the expressions rewritten over {@link
  /// #rows}.
  List<BoundExpression> call(List<BoundExpression> expressions) {
    List<BoundExpression> left = List.copyOf(expressions);
    while (true) {
      Set<BoundExpression.Call> calls = new LinkedHashSet<>();
      left.forEach(expression -> innermost(expression, calls));
      if (calls.isEmpty()) {
        return left;
      }
      join(calls);
      left = over(left);
    }
  }

  /// Replaces already expanded calls with their result columns. Other calls are unchanged.
  List<BoundExpression> over(List<BoundExpression> expressions) {
    return results.isEmpty() ? expressions : expressions.stream().map(this::over).toList();
  }

  private BoundExpression over(BoundExpression expression) {
    if (expression instanceof BoundExpression.Aggregate) {
      return expression;
    }
    BoundExpression rewritten = BoundTrees.replaceChildren(expression, this::over);
    return isSet(rewritten) ? results.getOrDefault(rewritten, rewritten) : rewritten;
  }

  /// Returns whether an expression calls a function that returns a set.
  static boolean occurIn(BoundExpression expression) {
    return BoundTrees.find(expression, BoundExpression.Call.class, SetCalls::isSet) != null;
  }

  private static boolean isSet(BoundExpression expression) {
    return expression instanceof BoundExpression.Call call && call.function().returnsSet();
  }

  /// Collects the set-returning calls whose arguments contain no such call. Returns whether it
  /// found any.
  private static boolean innermost(BoundExpression expression, Set<BoundExpression.Call> calls) {
    switch (expression) {
      case BoundExpression.Case _ ->
          refuse(expression, "set-returning functions are not allowed in CASE");
      case BoundExpression.Coalesce _ ->
          refuse(expression, "set-returning functions are not allowed in COALESCE");
      default -> {}
    }
    boolean within = false;
    for (BoundExpression child : BoundTrees.children(expression)) {
      within |= innermost(child, calls);
    }
    if (!within && isSet(expression)) {
      calls.add((BoundExpression.Call) expression);
      return true;
    }
    return within;
  }

  private void join(Set<BoundExpression.Call> calls) {
    List<OutputColumn> sets = new ArrayList<>();
    List<BoundExpression> raised = new ArrayList<>();
    for (BoundExpression.Call call : calls) {
      int index = rows.columns().size() + sets.size();
      results.put(
          call,
          new BoundExpression.Column(call.at(), call.type(), call.modifier(), 0, index, "", ""));
      sets.add(new OutputColumn(call.function().name(), call.type(), call.modifier()));
      // As a record without declared fields, a row stays a single value and can therefore be NULL.
      BoundExpression whole =
          call.type().fields().isEmpty()
              ? call
              : new BoundExpression.Relabel(call.at(), Types.RECORD, -1, call);
      raised.add(BoundTrees.raise(whole, 1));
    }
    BoundQuery functions =
        new BoundQuery.FunctionScan(List.copyOf(sets), List.copyOf(raised), false);
    rows = BoundQuery.Join.of(BoundQuery.Join.Kind.INNER, rows, functions, null, true);
  }

  /// @throws SqlError with the given message if the expression calls a set-returning function
  static void refuse(BoundExpression expression, String message) {
    BoundExpression.Call set = setIn(expression);
    if (set != null) {
      throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, message, set.at())
          .withHint(
              "You might be able to move the set-returning function into a LATERAL FROM item.");
    }
  }

  private static BoundExpression.@Nullable Call setIn(BoundExpression expression) {
    return BoundTrees.find(expression, BoundExpression.Call.class, SetCalls::isSet);
  }
}
