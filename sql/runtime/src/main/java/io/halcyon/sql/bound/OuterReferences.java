package io.halcyon.sql.bound;

import io.halcyon.core.runtime.Lists;
import java.util.BitSet;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Finds the outer (correlated) references of queries and expressions. Stateless.
public final class OuterReferences {
  private OuterReferences() {}

  /// Returns whether a query is correlated.
  public static boolean in(BoundQuery query) {
    return in(query, 0);
  }

  /// Returns whether an expression references a row outside its query.
  public static boolean in(BoundExpression expression) {
    return in(expression, 0);
  }

  private static boolean in(BoundExpression expression, int level) {
    return switch (expression) {
      case BoundExpression.Column column -> column.levelsUp() > level;
      case BoundExpression.OuterAggregate aggregate -> aggregate.levelsUp() > level;
      case BoundExpression.Subquery subquery -> in(subquery.query(), level + 1);
      default -> BoundTrees.anyChild(expression, child -> in(child, level));
    };
  }

  /// Returns whether a query references rows more than `level` levels up.
  public static boolean in(BoundQuery query, int level) {
    for (BoundExpression expression : QueryParts.expressions(query)) {
      if (in(expression, level)) {
        return true;
      }
    }
    for (QueryParts.Input input : QueryParts.inputs(query)) {
      if (in(input.query(), level + input.levels())) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether a query references the row exactly `level` levels up.
  public static boolean at(BoundQuery query, int level) {
    BitSet found = new BitSet();
    collect(query, level, column -> found.set(column.index()));
    return !found.isEmpty();
  }

  /// Returns the columns of the nearest outer row that a query references.
  public static BitSet columns(BoundQuery query) {
    BitSet found = new BitSet();
    collect(query, 1, column -> found.set(column.index()));
    return found;
  }

  /// Returns the columns of the nearest outer row that an expression references.
  public static BitSet columns(BoundExpression expression) {
    BitSet found = new BitSet();
    collect(expression, 1, column -> found.set(column.index()));
    return found;
  }

  /// Returns a reference to each of the {@link #columns(BoundQuery)} of a query, by index.
  public static NavigableMap<Integer, BoundExpression.Column> references(BoundQuery query) {
    NavigableMap<Integer, BoundExpression.Column> found = new TreeMap<>();
    collect(query, 1, column -> found.put(column.index(), column));
    return found;
  }

  private static void collect(BoundQuery query, int level, Consumer<BoundExpression.Column> found) {
    QueryParts.expressions(query).forEach(expression -> collect(expression, level, found));
    QueryParts.inputs(query)
        .forEach(input -> collect(input.query(), level + input.levels(), found));
  }

  private static void collect(
      BoundExpression expression, int level, Consumer<BoundExpression.Column> found) {
    switch (expression) {
      case BoundExpression.Column column -> {
        if (column.levelsUp() == level) {
          found.accept(column);
        }
      }
      case BoundExpression.Subquery subquery -> collect(subquery.query(), level + 1, found);
      default -> BoundTrees.children(expression).forEach(child -> collect(child, level, found));
    }
  }

  /// Returns whether a query reads the work table of an enclosing recursive CTE.
  @SuppressWarnings("ReferenceEquality") // different recursions may be equal
  public static boolean toRecursion(BoundQuery query, BoundQuery.WorkTable working) {
    return query == working
        || Lists.any(QueryParts.expressions(query), each -> toRecursion(each, working))
        || Lists.any(QueryParts.inputs(query), input -> toRecursion(input.query(), working));
  }

  private static boolean toRecursion(BoundExpression expression, BoundQuery.WorkTable working) {
    return expression instanceof BoundExpression.Subquery subquery
        ? toRecursion(subquery.query(), working)
        : BoundTrees.anyChild(expression, child -> toRecursion(child, working));
  }
}
