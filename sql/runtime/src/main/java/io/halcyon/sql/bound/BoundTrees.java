package io.halcyon.sql.bound;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Traverses and rewrites bound expressions.
public final class BoundTrees {
  private BoundTrees() {}

  /// Returns the position where an expression's text starts. For an operator, that is the start of
  /// its left operand.
  public static Position start(BoundExpression expression) {
    Position start = expression.at();
    if (ownsStart(expression)) {
      return start;
    }
    for (BoundExpression child : children(expression)) {
      if (!(child instanceof BoundExpression.Placeholder)) {
        Position other = start(child);
        start = other.offset() < start.offset() ? other : start;
      }
    }
    return start;
  }

  private static boolean ownsStart(BoundExpression expression) {
    return expression instanceof BoundExpression.Leaf
        || expression instanceof BoundExpression.Conditional
        || expression instanceof BoundExpression.Extreme
        || expression instanceof BoundExpression.ArrayConstructor
        || expression instanceof BoundExpression.RowConstructor
        || expression instanceof BoundExpression.Aggregate
        || expression instanceof BoundExpression.GroupingCall
        || expression instanceof BoundExpression.WindowCall;
  }

  /// Returns whether the expression references a column of the query's own input.
  public static boolean hasColumns(BoundExpression expression) {
    if (expression instanceof BoundExpression.Column column) {
      return column.levelsUp() == 0;
    }
    return anyChild(expression, BoundTrees::hasColumns);
  }

  /// Returns whether the expression contains an aggregate or another construct that requires
  /// grouping.
  public static boolean hasAggregates(BoundExpression expression) {
    return expression instanceof BoundExpression.Aggregate
        || expression instanceof BoundExpression.GroupingCall
        || (expression instanceof BoundExpression.Subquery subquery
            && CorrelationRewriter.aggregateOfOuter(subquery.query()) != null)
        || anyChild(expression, BoundTrees::hasAggregates);
  }

  /// Returns whether the expression calls a set-returning function.
  public static boolean returnsSet(BoundExpression expression) {
    return find(expression, BoundExpression.Call.class, call -> call.function().returnsSet())
        != null;
  }

  /// Returns the first matching subexpression of a class; null if there is none.
  public static <E extends BoundExpression> @Nullable E find(
      BoundExpression expression, Class<E> kind, Predicate<E> wanted) {
    if (kind.isInstance(expression)) {
      E found = kind.cast(expression);
      if (wanted.test(found)) {
        return found;
      }
    }
    for (BoundExpression child : children(expression)) {
      E found = find(child, kind, wanted);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /// Returns a window function call in an expression; null if there is none.
  public static BoundExpression.@Nullable WindowCall windowCall(BoundExpression expression) {
    return find(expression, BoundExpression.WindowCall.class, _ -> true);
  }

  /// Returns the operands of an expression.
  public static List<BoundExpression> children(BoundExpression expression) {
    // Fast path: most nodes are leaves or calls, and every execution traverses them many times.
    if (expression instanceof BoundExpression.Leaf) {
      return List.of();
    }
    if (expression instanceof BoundExpression.Call call) {
      return call.arguments();
    }
    List<BoundExpression> children = new ArrayList<>();
    var _ =
        replaceChildren(
            expression,
            child -> {
              children.add(child);
              return child;
            });
    return children;
  }

  /// Returns the expression with `change` applied to each operand.
  public static BoundExpression replaceChildren(
      BoundExpression expression, UnaryOperator<BoundExpression> change) {
    return switch (expression) {
      case BoundExpression.Leaf leaf -> leaf;
      case BoundExpression.Condition condition -> inCondition(condition, change);
      case BoundExpression.Conditional conditional -> inConditional(conditional, change);
      case BoundExpression.Composite composite -> inComposite(composite, change);
    };
  }

  private static List<BoundExpression> all(
      List<BoundExpression> expressions, UnaryOperator<BoundExpression> change) {
    BoundExpression[] changed = new BoundExpression[expressions.size()];
    Arrays.setAll(changed, i -> change.apply(expressions.get(i)));
    return List.of(changed);
  }

  private static BoundExpression inCondition(
      BoundExpression.Condition condition, UnaryOperator<BoundExpression> change) {
    return switch (condition) {
      case BoundExpression.And(var at, var operands) ->
          new BoundExpression.And(at, all(operands, change));
      case BoundExpression.Or(var at, var operands) ->
          new BoundExpression.Or(at, all(operands, change));
      case BoundExpression.Not(var at, var operand) ->
          new BoundExpression.Not(at, change.apply(operand));
      case BoundExpression.IsNull(var at, var operand, boolean negated) ->
          new BoundExpression.IsNull(at, change.apply(operand), negated);
      case BoundExpression.IsTruth(var at, var operand, var expected, boolean negated) ->
          new BoundExpression.IsTruth(at, change.apply(operand), expected, negated);
      case BoundExpression.DistinctFrom(
              var at,
              var equality,
              var left,
              var right,
              boolean negated) ->
          new BoundExpression.DistinctFrom(
              at, equality, change.apply(left), change.apply(right), negated);
      case BoundExpression.QuantifiedArray(
              var at,
              var function,
              boolean every,
              var left,
              var array) ->
          new BoundExpression.QuantifiedArray(
              at, function, every, change.apply(left), change.apply(array));
      case BoundExpression.RowComparison(
              var at,
              var equalities,
              var comparisons,
              var left,
              var right) ->
          new BoundExpression.RowComparison(
              at, equalities, comparisons, all(left, change), all(right, change));
    };
  }

  private static BoundExpression inConditional(
      BoundExpression.Conditional conditional, UnaryOperator<BoundExpression> change) {
    return switch (conditional) {
      case BoundExpression.Case(
              var at,
              var type,
              int modifier,
              var operand,
              int slot,
              var whens,
              var otherwise) -> {
        @Nullable BoundExpression changed = operand == null ? null : change.apply(operand);
        List<BoundExpression.When> branches =
            whens.stream()
                .map(when ->
                    new BoundExpression.When(
                        change.apply(when.condition()), change.apply(when.result())))
                .toList();
        yield new BoundExpression.Case(
            at, type, modifier, changed, slot, branches, change.apply(otherwise));
      }
      case BoundExpression.Coalesce(var at, var type, int modifier, var operands) ->
          new BoundExpression.Coalesce(at, type, modifier, all(operands, change));
    };
  }

  private static BoundExpression inComposite(
      BoundExpression.Composite composite, UnaryOperator<BoundExpression> change) {
    return switch (composite) {
      case BoundExpression.Call(
              var at,
              var function,
              var type,
              int modifier,
              var arguments,
              boolean variadic) ->
          new BoundExpression.Call(at, function, type, modifier, all(arguments, change), variadic);
      case BoundExpression.NullIf(
              var at,
              var type,
              int modifier,
              var equality,
              var left,
              var right) ->
          new BoundExpression.NullIf(
              at, type, modifier, equality, change.apply(left), change.apply(right));
      case BoundExpression.Extreme(
              var at,
              var type,
              int modifier,
              boolean greatest,
              var operands) ->
          new BoundExpression.Extreme(at, type, modifier, greatest, all(operands, change));
      case BoundExpression.ArrayConstructor(
              var at,
              var type,
              int modifier,
              var elements,
              boolean nested) ->
          new BoundExpression.ArrayConstructor(at, type, modifier, all(elements, change), nested);
      case BoundExpression.Subscript subscript -> inSubscript(subscript, change);
      case BoundExpression.RowConstructor(var at, var type, int modifier, var fields, var names) ->
          new BoundExpression.RowConstructor(at, type, modifier, all(fields, change), names);
      case BoundExpression.Relabel(var at, var type, int modifier, var operand) ->
          new BoundExpression.Relabel(at, type, modifier, change.apply(operand));
      case BoundExpression.TextConversion(var at, var type, int modifier, var operand) ->
          new BoundExpression.TextConversion(at, type, modifier, change.apply(operand));
      case BoundExpression.DomainValue(var at, var type, int modifier, var operand, var checks) ->
          new BoundExpression.DomainValue(at, type, modifier, change.apply(operand), checks);
      case BoundExpression.ElementConversion(
              var at,
              var type,
              int modifier,
              var operand,
              int slot,
              var element) ->
          new BoundExpression.ElementConversion(
              at, type, modifier, change.apply(operand), slot, element);
      case BoundExpression.Aggregate aggregate -> inAggregate(aggregate, change);
      case BoundExpression.WindowCall(
              var at,
              var function,
              var type,
              int modifier,
              var arguments,
              var filter,
              var window) ->
          new BoundExpression.WindowCall(
              at,
              function,
              type,
              modifier,
              all(arguments, change),
              filter == null ? null : change.apply(filter),
              window.map(change));
      case BoundExpression.GroupingCall(var at, var keys) ->
          new BoundExpression.GroupingCall(at, all(keys, change));
      case BoundExpression.Subquery subquery -> subquery;
    };
  }

  private static BoundExpression inSubscript(
      BoundExpression.Subscript subscript, UnaryOperator<BoundExpression> change) {
    List<BoundExpression.Bounds> bounds = new ArrayList<>();
    BoundExpression base = change.apply(subscript.base());
    for (BoundExpression.Bounds each : subscript.bounds()) {
      @Nullable BoundExpression lower = each.lower();
      @Nullable BoundExpression upper = each.upper();
      bounds.add(
          new BoundExpression.Bounds(
              lower == null ? null : change.apply(lower),
              upper == null ? null : change.apply(upper)));
    }
    return new BoundExpression.Subscript(
        subscript.at(),
        subscript.type(),
        subscript.modifier(),
        base,
        List.copyOf(bounds),
        subscript.slice());
  }

  private static BoundExpression inAggregate(
      BoundExpression.Aggregate aggregate, UnaryOperator<BoundExpression> change) {
    @Nullable BoundExpression filter = aggregate.filter();
    return new BoundExpression.Aggregate(
        aggregate.at(),
        aggregate.function(),
        aggregate.type(),
        aggregate.modifier(),
        all(aggregate.direct(), change),
        all(aggregate.arguments(), change),
        aggregate.order().stream()
            .map(key ->
                new SortKey(change.apply(key.expression()), key.descending(), key.nullsFirst()))
            .toList(),
        aggregate.distinct(),
        filter == null ? null : change.apply(filter));
  }

  /// Returns the expression with `offset`, which may be negative, added to its column indexes.
  public static BoundExpression shift(BoundExpression expression, int offset) {
    return offset == 0 ? expression : remap(expression, index -> index + offset);
  }

  /// Returns the expression with its column indexes mapped by `place`.
  public static BoundExpression remap(BoundExpression expression, IntUnaryOperator place) {
    if (expression instanceof BoundExpression.Column column) {
      return column.levelsUp() == 0
          ? shifted(column, place.applyAsInt(column.index()) - column.index())
          : column;
    }
    if (expression instanceof BoundExpression.Subquery subquery) {
      return OuterReferences.in(subquery.query())
          ? CorrelationRewriter.rewrite(
              subquery,
              (inner, levels) ->
                  inner instanceof BoundExpression.Column column && column.levelsUp() == levels
                      ? shifted(column, place.applyAsInt(column.index()) - column.index())
                      : null)
          : subquery;
    }
    return replaceChildren(expression, child -> remap(child, place));
  }

  /// Returns an expression with its input's columns replaced, in subqueries too.
  public static BoundExpression replaceColumns(
      BoundExpression expression, UnaryOperator<BoundExpression> replacement) {
    return switch (expression) {
      case BoundExpression.Column column ->
          column.levelsUp() == 0 ? replacement.apply(column) : column;
      case BoundExpression.Subquery subquery when !OuterReferences.in(subquery.query()) -> subquery;
      case BoundExpression.Subquery subquery ->
          CorrelationRewriter.rewrite(
              subquery,
              (inner, levels) ->
                  inner instanceof BoundExpression.Column column && column.levelsUp() == levels
                      ? replacement.apply(column)
                      : null);
      default -> replaceChildren(expression, child -> replaceColumns(child, replacement));
    };
  }

  private static BoundExpression shifted(BoundExpression.Column column, int offset) {
    return new BoundExpression.Column(
        column.at(),
        column.type(),
        column.modifier(),
        column.levelsUp(),
        column.index() + offset,
        column.table(),
        column.name());
  }

  /// Returns the expression as seen from a query nested `levels` deeper; shallower if `levels` is
  /// negative.
  public static BoundExpression raise(BoundExpression expression, int levels) {
    if (levels == 0) {
      return expression;
    }
    if (expression instanceof BoundExpression.Column column) {
      return new BoundExpression.Column(
          column.at(),
          column.type(),
          column.modifier(),
          column.levelsUp() + levels,
          column.index(),
          column.table(),
          column.name());
    }
    if (expression instanceof BoundExpression.OuterAggregate outer) {
      return new BoundExpression.OuterAggregate(
          outer.at(), outer.levelsUp() + levels, outer.aggregate());
    }
    if (expression instanceof BoundExpression.Subquery subquery) {
      return CorrelationRewriter.rewrite(
          subquery, (inner, depth) -> looksUp(inner, depth) ? raise(inner, levels) : null);
    }
    return replaceChildren(expression, child -> raise(child, levels));
  }

  /// Removes the nearest outer level from a query that does not reference it.
  public static BoundQuery withoutRowAround(BoundQuery query) {
    return raise(query, -1);
  }

  /// Returns the query with `levels` added to its outer references.
  public static BoundQuery raise(BoundQuery query, int levels) {
    return CorrelationRewriter.rewrite(
        query, (inner, depth) -> looksUp(inner, depth) ? raise(inner, levels) : null);
  }

  private static boolean looksUp(BoundExpression expression, int levels) {
    return switch (expression) {
      case BoundExpression.Column column -> column.levelsUp() >= levels;
      case BoundExpression.OuterAggregate aggregate -> aggregate.levelsUp() >= levels;
      default -> false;
    };
  }

  /// Returns a column reference with another text position. Other expressions are returned
  /// unchanged.
  public static BoundExpression placed(BoundExpression expression, Position at) {
    if (expression instanceof BoundExpression.Column column) {
      return new BoundExpression.Column(
          at,
          column.type(),
          column.modifier(),
          column.levelsUp(),
          column.index(),
          column.table(),
          column.name());
    }
    return expression;
  }

  /// Returns whether any operand satisfies a predicate.
  public static boolean anyChild(BoundExpression expression, Predicate<BoundExpression> kind) {
    return Lists.any(children(expression), kind);
  }

  /// Returns whether all operands satisfy a predicate.
  public static boolean allChildren(BoundExpression expression, Predicate<BoundExpression> kind) {
    return !anyChild(expression, kind.negate());
  }

  /// Returns whether the expression contains a node of a class, ignoring the contents of
  /// subqueries.
  public static boolean has(BoundExpression expression, Class<? extends BoundExpression> kind) {
    return kind.isInstance(expression) || anyChild(expression, child -> has(child, kind));
  }

  /// Returns the scalar functions that an expression itself calls, without those of its children.
  public static List<Function> functions(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Call call -> List.of(call.function());
      case BoundExpression.DistinctFrom distinct -> List.of(distinct.equality());
      case BoundExpression.QuantifiedArray each -> List.of(each.function());
      case BoundExpression.NullIf nullIf -> List.of(nullIf.equality());
      case BoundExpression.RowComparison rows ->
          Stream.concat(rows.equalities().stream(), rows.comparisons().stream()).toList();
      default -> List.of();
    };
  }

  /// Rewrites references to the nearest outer row as references to the expression's own row.
  public static BoundExpression inlineOuterRow(BoundExpression expression, IntUnaryOperator place) {
    CorrelationRewriter.Replacer replacer =
        (inner, levels) ->
            inner instanceof BoundExpression.Column column && column.levelsUp() == levels + 1
                ? raise(shifted(column, place.applyAsInt(column.index()) - column.index()), -1)
                : null;
    return CorrelationRewriter.rewriteExpression(expression, replacer);
  }

  /// Returns the query with its references to the nearest outer row mapped by `place`.
  ///
  /// @param beyond the number of levels to add to references to more distant outer rows
  public static BoundQuery remapOuterRow(BoundQuery query, IntUnaryOperator place, int beyond) {
    return CorrelationRewriter.rewrite(query, remapping(place, beyond));
  }

  /// Returns an expression of a subquery as one over the nearest outer row, to which the subquery's
  /// row is appended.
  ///
  /// @param width of that outer row
  public static BoundExpression appendToOuterRow(BoundExpression expression, int width) {
    return CorrelationRewriter.rewriteExpression(expression, remapping(index -> index + width, -1));
  }

  private static CorrelationRewriter.Replacer remapping(IntUnaryOperator place, int beyond) {
    return (inner, levels) -> {
      if (!(inner instanceof BoundExpression.Column column) || column.levelsUp() < levels) {
        return null;
      }
      return column.levelsUp() == levels
          ? shifted(column, place.applyAsInt(column.index()) - column.index())
          : raise(column, beyond);
    };
  }

  /// Returns the type of a value as a row field. An untyped literal is `text`, unless the row is
  /// cast before it is constructed.
  public static SqlType typeOfField(BoundExpression value) {
    return value.type().equals(Types.UNKNOWN)
        ? Types.TEXT.collated(value.type().collation())
        : value.type();
  }

  /// Adds the indexes of the columns that an expression references to `found`.
  public static void addColumns(BoundExpression expression, Set<Integer> found) {
    if (expression instanceof BoundExpression.Column column && column.levelsUp() == 0) {
      found.add(column.index());
    } else if (expression instanceof BoundExpression.Subquery subquery) {
      OuterReferences.columns(subquery.query()).stream().forEach(found::add);
    }
    children(expression).forEach(child -> addColumns(child, found));
  }
}
