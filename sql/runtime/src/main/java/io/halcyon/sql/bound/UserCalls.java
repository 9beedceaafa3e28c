package io.halcyon.sql.bound;

import io.halcyon.sql.function.Function;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds calls of user-defined functions, also in the checks of the domains that values are cast
/// to. Stateless.
public final class UserCalls {
  private UserCalls() {}

  /// Returns the ids of the user-defined functions that a query calls.
  public static Set<Integer> in(BoundQuery query) {
    Set<Integer> ids = new HashSet<>();
    visit(query, each -> note(each, ids));
    return ids;
  }

  /// Returns the ids of the user-defined functions that some expressions call. Nulls are skipped.
  public static Set<Integer> in(List<? extends @Nullable BoundExpression> expressions) {
    Set<Integer> ids = new HashSet<>();
    expressions.forEach(whole -> visit(whole, each -> note(each, ids)));
    return ids;
  }

  private static void note(BoundExpression expression, Set<Integer> ids) {
    Function called =
        switch (expression) {
          case BoundExpression.Call call -> call.function();
          case BoundExpression.Aggregate call -> call.function();
          case BoundExpression.WindowCall call -> call.function();
          default -> ofOperator(expression);
        };
    if (called != null && called.isOfUsers()) {
      ids.add(called.id());
    }
    if (expression instanceof BoundExpression.DomainValue value) {
      ids.addAll(in(value.conditions()));
    }
  }

  /// Returns whether a node may build a row or a range, and check the domains of its fields or
  /// bounds. Those checks are not part of the tree.
  public static boolean mayCheckMembers(BoundExpression node) {
    return (node instanceof BoundExpression.Call || node instanceof BoundExpression.TextConversion)
        && node.type().hasDomainInside();
  }

  /// Returns the user-defined function of the operator in `ANY`, `ALL`, `IS DISTINCT FROM` or
  /// `NULLIF`; null for any other expression.
  public static @Nullable Function ofOperator(BoundExpression expression) {
    Function function =
        switch (expression) {
          case BoundExpression.QuantifiedArray quantified -> quantified.function();
          case BoundExpression.DistinctFrom distinct -> distinct.equality();
          case BoundExpression.NullIf nullIf -> nullIf.equality();
          default -> null;
        };
    return function != null && function.isOfUsers() ? function : null;
  }

  /// Returns whether there is a function {@link #ofOperator}, and it is volatile.
  public static boolean hasVolatileOperator(BoundExpression expression) {
    Function function = ofOperator(expression);
    return function != null && function.volatility() == Function.Volatility.VOLATILE;
  }

  /// Returns the expressions of a query and of its inputs.
  public static List<BoundExpression> expressionsOf(BoundQuery query) {
    List<BoundExpression> all = new ArrayList<>(QueryParts.expressions(query));
    QueryParts.inputs(query).forEach(input -> all.addAll(expressionsOf(input.query())));
    return all;
  }

  /// Visits all expressions of a query, recursively.
  public static void visit(BoundQuery query, Consumer<BoundExpression> visitor) {
    QueryParts.expressions(query).forEach(each -> visit(each, visitor));
    QueryParts.inputs(query).forEach(input -> visit(input.query(), visitor));
  }

  /// Visits an expression and its subexpressions. Does nothing for null.
  public static void visit(
      @Nullable BoundExpression expression, Consumer<BoundExpression> visitor) {
    if (expression == null) {
      return;
    }
    visitor.accept(expression);
    if (expression instanceof BoundExpression.Subquery subquery) {
      visit(subquery.query(), visitor);
    }
    BoundTrees.children(expression).forEach(child -> visit(child, visitor));
  }
}
