package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Expression.CallQuantifier;
import io.halcyon.sql.ast.SortItem;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Order;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds calls of aggregates (PostgreSQL's manual, 4.2.7).
final class AggregateBinder {
  private static final int GROUPING_ARGUMENTS_MAX = 31;

  private final ExpressionBinder expressions;
  private final BindContext context;

  AggregateBinder(ExpressionBinder expressions, BindContext context) {
    this.expressions = expressions;
    this.context = context;
  }

  /// @param direct the number of given values that are written inside the call's parentheses
  BoundExpression bind(
      Expression.Call call, CallBinder.Choice choice, CallBinder.Given given, int direct) {
    Function function = choice.function();
    requireForm(call, function, given);
    CallBinder.Arguments arguments = expressions.calls().arguments(choice, given, call.at());
    List<BoundExpression> values =
        function.kind() == Function.Kind.HYPOTHETICAL_SET_AGGREGATE
            ? unified(arguments.values(), direct, call)
            : arguments.values();
    boolean ordered = function.kind() != Function.Kind.AGGREGATE;
    int directCount = ordered ? Math.min(direct, values.size()) : 0;
    boolean distinct = call.arguments().quantifier() == CallQuantifier.DISTINCT;
    List<BoundExpression> aggregated =
        Lists.map(
            values.subList(directCount, values.size()),
            each ->
                distinct && each.type().equals(Types.UNKNOWN)
                    ? context.coercion.implicit(each, Types.TEXT)
                    : each);
    List<SortKey> order = order(call, given.values(), aggregated, ordered);
    if (distinct) {
      requireSortable(aggregated, order, call);
    }
    @Nullable BoundExpression filter =
        call.filter() == null
            ? null
            : expressions.in(Clause.FILTER).condition(call.filter(), "FILTER");
    BoundExpression.Aggregate aggregate =
        new BoundExpression.Aggregate(
            call.at(),
            function,
            arguments.result(),
            -1,
            List.copyOf(values.subList(0, directCount)),
            aggregated,
            order,
            distinct,
            filter);
    List<BoundExpression> perRow = new ArrayList<>(aggregated);
    order.forEach(key -> perRow.add(key.expression()));
    if (filter != null) {
      perRow.add(filter);
    }
    int levels = AggregateLevels.of(perRow, aggregate.direct());
    requireAllowed("aggregate functions", levels, call.at());
    requireScalar(aggregate.direct());
    requireScalar(perRow);
    return atLevel(aggregate, levels);
  }

  /// Binds `GROUPING(…)`, which belongs to a query by the same rules as an aggregate.
  BoundExpression grouping(Expression.SpecialCall call) {
    if (call.arguments().size() > GROUPING_ARGUMENTS_MAX) {
      throw new SqlError(
          SqlState.TOO_MANY_ARGUMENTS, "GROUPING must have fewer than 32 arguments", call.at());
    }
    List<BoundExpression> keys = expressions.bindAll(call.arguments());
    int levels = AggregateLevels.of(keys, List.of());
    requireAllowed("grouping operations", levels, call.at());
    return atLevel(new BoundExpression.GroupingCall(call.at(), keys), levels);
  }

  private static BoundExpression atLevel(BoundExpression call, int levelsUp) {
    return levelsUp == 0
        ? call
        : new BoundExpression.OuterAggregate(
            call.at(), levelsUp, BoundTrees.raise(call, -levelsUp));
  }

  /// Coerces each value of a hypothetical row and its sort key to a common type.
  private List<BoundExpression> unified(
      List<BoundExpression> values, int direct, Expression.Call call) {
    if (values.size() != 2 * direct) {
      throw new SqlError(
          SqlState.UNDEFINED_FUNCTION,
          "%s needs as many hypothetical arguments as ordering columns"
              .formatted(call.function().last()),
          call.at());
    }
    List<BoundExpression> unified = new ArrayList<>(values);
    for (int i = 0; i < direct; i++) {
      List<BoundExpression> pair = List.of(values.get(direct + i), values.get(i));
      SqlType common = context.coercion.commonType(pair, "WITHIN GROUP");
      pair = context.coercion.allToCommon(pair, common, "WITHIN GROUP");
      unified.set(direct + i, pair.getFirst());
      unified.set(i, pair.getLast());
    }
    return unified;
  }

  private static void requireForm(Expression.Call call, Function function, CallBinder.Given given) {
    Expression.Arguments arguments = call.arguments();
    String name = String.join(".", call.function().parts());
    boolean plain = function.kind() == Function.Kind.AGGREGATE;
    if (plain && given.values().isEmpty() && arguments.quantifier() != CallQuantifier.STAR) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE,
          name + "(*) must be used to call a parameterless aggregate function",
          call.at());
    }
    if (plain && arguments.withinGroup()) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE,
          name + " is not an ordered-set aggregate, so it cannot have WITHIN GROUP",
          call.at());
    }
    if (!plain && !arguments.withinGroup()) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE,
          "WITHIN GROUP is required for ordered-set aggregate " + name,
          call.at());
    }
  }

  private void requireAllowed(String calls, int levelsUp, Position at) {
    Clause clause = expressions.clauseAt(levelsUp);
    if (!clause.allowsAggregates()) {
      throw new SqlError(
          SqlState.GROUPING_ERROR, calls + " are not allowed in " + clause.words(), at);
    }
  }

  private static void requireScalar(List<BoundExpression> arguments) {
    for (BoundExpression argument : arguments) {
      SetCalls.refuse(
          argument, "aggregate function calls cannot contain set-returning function calls");
      BoundExpression.WindowCall window = BoundTrees.windowCall(argument);
      if (window != null) {
        throw new SqlError(
            SqlState.GROUPING_ERROR,
            "aggregate function calls cannot contain window function calls",
            window.at());
      }
    }
  }

  /// Binds the sort keys. A key that is identical to an argument refers to that argument, including
  /// its implicit cast.
  ///
  /// @param written the arguments before coercion
  private List<SortKey> order(
      Expression.Call call,
      List<BoundExpression> written,
      List<BoundExpression> aggregated,
      boolean ordered) {
    List<SortKey> keys = new ArrayList<>();
    List<SortItem> items = call.arguments().orderBy();
    for (int i = 0; i < items.size(); i++) {
      BoundExpression expression =
          ordered ? aggregated.get(i) : expressions.bind(items.get(i).expression());
      int argument = ordered ? -1 : written.indexOf(expression);
      expression = argument < 0 ? expression : aggregated.get(argument);
      keys.add(SortKeys.of(items.get(i), expression, context));
    }
    return List.copyOf(keys);
  }

  private static void requireSortable(
      List<BoundExpression> aggregated, List<SortKey> order, Expression.Call call) {
    for (BoundExpression argument : aggregated) {
      Collations.requireDeterminate(argument.type(), argument.at());
      if (!Order.exists(argument.type())) {
        throw new SqlError(
            SqlState.UNDEFINED_FUNCTION,
            "could not identify an equality operator for type " + argument.type(),
            argument.at());
      }
    }
    for (int i = 0; i < order.size(); i++) {
      BoundExpression key = order.get(i).expression();
      if (call.arguments().orderBy().get(i).using() != null
          && key instanceof BoundExpression.Relabel relabel
          && aggregated.contains(relabel.operand())) {
        continue;
      }
      if (!aggregated.contains(key)) {
        throw new SqlError(
            SqlState.INVALID_COLUMN_REFERENCE,
            "in an aggregate with DISTINCT, ORDER BY expressions must appear in argument list",
            call.arguments().orderBy().get(i).expression().at());
      }
    }
  }
}
