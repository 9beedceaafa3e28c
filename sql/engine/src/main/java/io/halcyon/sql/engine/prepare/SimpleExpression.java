package io.halcyon.sql.engine.prepare;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.ExecutorState;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.kernel.Kernels;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A query that is one expression without tables, subqueries or sets, and so needs no plan. It is
/// compiled once, and reads its parameters when it is evaluated. Immutable.
public final class SimpleExpression {
  private static final int NODE_BYTES = 96;

  private final BoundExpression expression;
  private final SqlType type;
  // Null if its nodes would retain the values of an evaluation.
  private final @Nullable CompiledExpression compiled;
  private final boolean selfContained;

  private SimpleExpression(PreparedStatement statement, BoundExpression bound) {
    this.expression = withLiteralsFolded(bound);
    this.type = statement.columns().getFirst().type();
    CompiledExpression nodes = CompiledExpression.of(expression, 0);
    this.compiled = any(expression, SimpleExpression::retainsValues) ? null : nodes;
    this.selfContained =
        statement.uses().isEmpty() && !any(expression, SimpleExpression::needsStatement);
  }

  /// Returns null if the statement is anything else.
  public static @Nullable SimpleExpression of(PreparedStatement statement) {
    if (!(statement.statement() instanceof Query
        && statement.bound() instanceof PreparedStatement.OfQuery(var query, var changes)
        && changes.isEmpty()
        && withoutIdleLimit(query)
            instanceof BoundQuery.Project(BoundQuery.SingleRow _, _, var expressions)
        && expressions.size() == 1
        && !any(expressions.getFirst(), SimpleExpression::needsPlan))) {
      return null;
    }
    try {
      return new SimpleExpression(statement, expressions.getFirst());
    } catch (SqlError _) {
      // A literal fails or a function is not implemented. That is an error only if a plan's
      // constant folding reaches it.
      return null;
    }
  }

  static BoundQuery withoutIdleLimit(BoundQuery query) {
    return query instanceof BoundQuery.Limit(var input, var count, var offset)
            && offset == null
            && count != null
            && isPositive(count)
        ? input
        : query;
  }

  private static boolean isPositive(BoundExpression count) {
    return switch (count) {
      case BoundExpression.Constant(_, _, _, Number rows) -> rows.longValue() > 0;
      case BoundExpression.Call call when isCast(call) && call.type().isInteger() ->
          call.arguments().getFirst().type().isInteger() && isPositive(call.arguments().getFirst());
      default -> false;
    };
  }

  private static boolean any(BoundExpression expression, Predicate<BoundExpression> test) {
    return test.test(expression)
        || BoundTrees.anyChild(expression, child -> any(child, test))
        || (expression instanceof BoundExpression.DomainValue domain
            && Lists.any(domain.conditions(), each -> any(each, test)));
  }

  private static boolean needsPlan(BoundExpression node) {
    return node instanceof BoundExpression.Subquery
        || (node instanceof BoundExpression.Call call && call.function().returnsSet());
  }

  private static boolean retainsValues(BoundExpression node) {
    return switch (node) {
      case BoundExpression.QuantifiedArray each ->
          !(each.array() instanceof BoundExpression.Constant);
      case BoundExpression.Call call -> Kernels.cachesValues(call.function());
      default -> false;
    };
  }

  private static boolean needsStatement(BoundExpression node) {
    SqlType type = node.type();
    return node instanceof BoundExpression.ContextValue
        || UserCalls.mayCheckMembers(node)
        || Lists.any(
            type.withMembers(),
            each -> Types.namesObjects(each.isArray() ? Types.elementOf(each) : each))
        || Lists.any(
            BoundTrees.functions(node),
            function -> function.isOfUsers() || !RepeatableFunctions.includes(function));
  }

  /// Evaluates the casts and arrays of literals. Other constant parts may be large or slow, and a
  /// branch that is never taken must not pay for them.
  private static BoundExpression withLiteralsFolded(BoundExpression expression) {
    BoundExpression node =
        BoundTrees.replaceChildren(expression, SimpleExpression::withLiteralsFolded);
    boolean literal =
        (node instanceof BoundExpression.ArrayConstructor
                || (node instanceof BoundExpression.Call call
                    && isCast(call)
                    && call.type().category() == 'N'
                    && call.arguments().getFirst().type().isInteger()))
            && BoundTrees.allChildren(node, BoundExpression.Constant.class::isInstance)
            && !any(node, SimpleExpression::needsStatement);
    return literal
        ? new BoundExpression.Constant(
            node.at(),
            node.type(),
            node.modifier(),
            CompiledExpression.value(node, Executor.contextWithoutTables(SessionContext.FOR_TEXTS)))
        : node;
  }

  private static boolean isCast(BoundExpression.Call call) {
    Function function = call.function();
    return !function.isOfUsers()
        && function.volatility() == Function.Volatility.IMMUTABLE
        && call.arguments().size() == 1
        && function.name().equals(call.type().name());
  }

  public SqlType type() {
    return type;
  }

  /// Returns whether its value depends only on its parameters and the settings. It then needs no
  /// snapshot and no locks.
  public boolean isSelfContained() {
    return selfContained;
  }

  /// Returns its estimated size.
  public long bytes() {
    return (long) NODE_BYTES * ExecutorState.nodes(List.of(expression));
  }

  /// Returns a vector with the value.
  ///
  /// @param context has the engine's services
  /// @param memory accounts for intermediate values, until this returns
  public Vector evaluate(
      SessionContext context, @Nullable Object[] parameters, MemoryBudget memory) {
    var evaluation =
        EvaluationContext.withoutSubqueries(context, Arrays.asList(parameters), memory);
    try {
      return (compiled == null ? CompiledExpression.of(expression, 0) : compiled)
          .evaluate(Batch.SINGLE_ROW, evaluation);
    } finally {
      memory.releaseComputed();
    }
  }

  /// Returns the values for many rows of parameters; null if a row fails. The caller then evaluates
  /// them one by one, and so raises the error of the first row that fails, with its context.
  public @Nullable Vector evaluateAll(
      SessionContext context, Batch parameters, MemoryBudget memory) {
    try {
      return CompiledExpression.of(overColumns(expression), parameters.columns().size())
          .evaluate(parameters, EvaluationContext.withoutSubqueries(context, List.of(), memory));
    } catch (SqlError _) {
      return null;
    }
  }

  private static BoundExpression overColumns(BoundExpression node) {
    return node instanceof BoundExpression.Parameter(var at, var type, int modifier, int number)
        ? new BoundExpression.Column(at, type, modifier, 0, number - 1, "", "")
        : BoundTrees.replaceChildren(node, SimpleExpression::overColumns);
  }
}
