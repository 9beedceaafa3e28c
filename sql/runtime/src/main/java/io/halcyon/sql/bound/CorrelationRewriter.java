package io.halcyon.sql.bound;

import io.halcyon.sql.bound.BoundQuery.CommonTable;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rewrites the correlated expressions of a subquery. Uncorrelated parts remain the same objects,
/// because common table expressions are compared by identity. An instance serves one subquery.
public final class CorrelationRewriter {
  /// Chooses the replacement of an expression.
  public interface Replacer {
    /// @param levels the number of query levels between the expression and the subquery's outer
    ///   rows
    /// @return null to descend into the expression's operands
    @Nullable BoundExpression of(BoundExpression expression, int levels);
  }

  private final Replacer replacer;
  private final IdentityHashMap<CommonTable.Definition, CommonTable.Definition> tables =
      new IdentityHashMap<>();

  private boolean visitsUncorrelated;

  private CorrelationRewriter(Replacer replacer) {
    this.replacer = replacer;
  }

  /// Rewrites all parts of an expression, so that they can become correlated. Returns null if it
  /// has a common table expression, whose references may be at several levels.
  public static @Nullable BoundExpression correlate(BoundExpression expression, Replacer replacer) {
    var rewriter = new CorrelationRewriter(replacer);
    rewriter.visitsUncorrelated = true;
    BoundExpression rewritten = rewriter.expression(expression, 0);
    return rewriter.tables.isEmpty() ? rewritten : null;
  }

  public static BoundExpression.Subquery rewrite(
      BoundExpression.Subquery subquery, Replacer replacer) {
    return new CorrelationRewriter(replacer).subquery(subquery, 0);
  }

  static BoundExpression rewriteExpression(BoundExpression expression, Replacer replacer) {
    return new CorrelationRewriter(replacer).expression(expression, 0);
  }

  static BoundQuery rewrite(BoundQuery query, Replacer replacer) {
    return new CorrelationRewriter(replacer).query(query, 1);
  }

  /// Returns the first aggregate in a query that belongs to the directly enclosing query, or null.
  public static BoundExpression.@Nullable OuterAggregate aggregateOfOuter(BoundQuery query) {
    BoundExpression.@Nullable OuterAggregate[] found = {null};
    var _ =
        new CorrelationRewriter(
                (expression, levels) -> {
                  if (expression instanceof BoundExpression.OuterAggregate aggregate
                      && aggregate.levelsUp() == levels
                      && found[0] == null) {
                    found[0] = aggregate;
                  }
                  return null;
                })
            .query(query, 1);
    return found[0];
  }

  private BoundExpression.Subquery subquery(BoundExpression.Subquery subquery, int levels) {
    return new BoundExpression.Subquery(
        subquery.at(),
        subquery.type(),
        subquery.modifier(),
        subquery.kind(),
        query(subquery.query(), levels + 1));
  }

  private BoundExpression expression(BoundExpression expression, int levels) {
    BoundExpression changed = replacer.of(expression, levels);
    if (changed != null) {
      return changed;
    }
    return expression instanceof BoundExpression.Subquery subquery
        ? subquery(subquery, levels)
        : BoundTrees.replaceChildren(expression, child -> expression(child, levels));
  }

  private @Nullable BoundExpression optional(@Nullable BoundExpression expression, int levels) {
    return expression == null ? null : expression(expression, levels);
  }

  private List<BoundExpression> all(List<BoundExpression> expressions, int levels) {
    return expressions.stream().map(each -> expression(each, levels)).toList();
  }

  private List<BoundExpression.Aggregate> aggregates(
      List<BoundExpression.Aggregate> aggregates, int levels) {
    return aggregates.stream()
        .map(each -> (BoundExpression.Aggregate) expression(each, levels))
        .toList();
  }

  private BoundQuery query(BoundQuery query, int levels) {
    if (!visitsUncorrelated && !OuterReferences.in(query, levels - 1)) {
      return query;
    }
    return switch (query) {
      case BoundQuery.SingleRow _,
          BoundQuery.Scan _,
          BoundQuery.DmlCte _,
          BoundQuery.TransitionTable _,
          BoundQuery.WorkTable _ ->
          query;
      case BoundQuery.Rows(var columns, var rows) ->
          new BoundQuery.Rows(columns, rows.stream().map(row -> all(row, levels)).toList());
      case BoundQuery.FunctionScan(var columns, var calls, boolean ordinality) ->
          new BoundQuery.FunctionScan(columns, all(calls, levels), ordinality);
      case BoundQuery.Join(
              var kind,
              var left,
              var right,
              var condition,
              boolean lateral,
              var columns) ->
          new BoundQuery.Join(
              kind,
              query(left, levels),
              query(right, lateral ? levels + 1 : levels),
              optional(condition, levels),
              lateral,
              columns);
      case BoundQuery.SetOperation(var operator, boolean all, var left, var right, var columns) ->
          new BoundQuery.SetOperation(
              operator, all, query(left, levels), query(right, levels), columns);
      case CommonTable(var definition, var columns) ->
          new CommonTable(
              tables.computeIfAbsent(definition, known -> known.with(query(known.query(), levels))),
              columns);
      case BoundQuery.Recursion(var start, var step, boolean all, var working, var columns) ->
          new BoundQuery.Recursion(
              query(start, levels), query(step, levels), all, working, columns);
      default -> step(query, levels);
    };
  }

  private BoundQuery step(BoundQuery step, int levels) {
    return switch (step) {
      case BoundQuery.Filter(var input, var condition) ->
          new BoundQuery.Filter(query(input, levels), expression(condition, levels));
      case BoundQuery.Project(var input, var columns, var expressions) ->
          new BoundQuery.Project(query(input, levels), columns, all(expressions, levels));
      case BoundQuery.Group(var input, var columns, var keys, var aggregates) ->
          new BoundQuery.Group(
              query(input, levels), columns, all(keys, levels), aggregates(aggregates, levels));
      case BoundQuery.GroupingSets group ->
          new BoundQuery.GroupingSets(
              query(group.input(), levels),
              group.columns(),
              all(group.keys(), levels),
              group.sets(),
              aggregates(group.aggregates(), levels),
              group.groupings());
      case BoundQuery.Windows(var input, var columns, var calls) ->
          new BoundQuery.Windows(
              query(input, levels),
              columns,
              calls.stream()
                  .map(call -> (BoundExpression.WindowCall) expression(call, levels))
                  .toList());
      case BoundQuery.Sort(var input, var keys, var columns) ->
          new BoundQuery.Sort(
              query(input, levels),
              keys.stream()
                  .map(key ->
                      new SortKey(
                          expression(key.expression(), levels), key.descending(), key.nullsFirst()))
                  .toList(),
              columns);
      case BoundQuery.Distinct(var input) -> new BoundQuery.Distinct(query(input, levels));
      case BoundQuery.Barrier(var input) -> new BoundQuery.Barrier(query(input, levels));
      case BoundQuery.DistinctOn(var input, var keys) ->
          new BoundQuery.DistinctOn(query(input, levels), keys);
      case BoundQuery.Limit(var input, var count, var offset) ->
          new BoundQuery.Limit(
              query(input, levels), optional(count, levels), optional(offset, levels));
      default -> throw new IllegalStateException("no step: " + step);
    };
  }
}
