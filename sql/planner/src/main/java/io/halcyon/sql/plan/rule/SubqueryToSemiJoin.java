package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.RowMembership;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.bound.BoundExpression.Subquery.SubqueryKind;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Group;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.Unnesting;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Order;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Turns `EXISTS`, `NOT EXISTS` or `IN` into a semi or anti join.
///
/// ```
/// Filter[EXISTS(Filter[b.x = a.x](b))](a)  =>  SemiJoin[b.x = a.x](a, b)
/// ```
///
/// @param condition the predicate that the join replaces
/// @param rows the right input, which is not correlated with the left
/// @param on over the columns of both inputs; at least one is a {@link JoinKey}
public record SubqueryToSemiJoin(
    BoundExpression condition, JoinKind kind, BoundQuery rows, List<BoundExpression> on) {
  /// Returns the semi or anti join for a predicate, or null if the rule does not match.
  ///
  /// @param width the number of columns of the outer rows
  public static @Nullable SubqueryToSemiJoin of(BoundExpression condition, int width) {
    return switch (condition) {
      case Subquery subquery when subquery.kind() == SubqueryKind.EXISTS ->
          of(condition, JoinKind.SEMI, subquery.query(), existing(subquery.query()), width);
      case BoundExpression.Not(_, Subquery subquery) when subquery.kind() == SubqueryKind.EXISTS ->
          of(condition, JoinKind.ANTI, subquery.query(), existing(subquery.query()), width);
      case BoundExpression.QuantifiedArray in
          when !in.all()
              && Operators.isEquality(in.function().id())
              && Conjuncts.movable(in.left())
              && in.array() instanceof Subquery subquery
              && hasRowForEachElement(in, subquery)
              && !canFailForOtherRows(subquery.query()) ->
          of(condition, JoinKind.SEMI, subquery.query(), member(in, subquery.query()), width);
      default -> ofRows(condition, width);
    };
  }

  private static @Nullable SubqueryToSemiJoin ofRows(BoundExpression condition, int width) {
    RowMembership.Parts in = RowMembership.parts(condition);
    if (in == null
        || !in.complete()
        || !in.fields().stream().allMatch(field -> Conjuncts.movable(field.left()))
        || canFailForOtherRows(in.rows())) {
      return null;
    }

    BoundQuery rows = in.rows() instanceof BoundQuery.Distinct step ? step.input() : in.rows();
    BoundExpression equal = RowMembership.matches(in);
    if (rows instanceof BoundQuery.Project step
        && Conjuncts.substitutable(equal, step.expressions())) {
      equal = Conjuncts.substitute(equal, step.expressions()::get);
      rows = step.input();
    }
    return of(condition, JoinKind.SEMI, in.rows(), new BoundQuery.Filter(rows, equal), width);
  }

  /// Rewrites an `IN` conjunct to `EXISTS` if its subquery contains a nested subquery that
  /// references the outer row. The result is not a semi join, but the compared value can then be a
  /// correlation key.
  public static BoundExpression withExistsForIn(BoundExpression conjunct) {
    return conjunct instanceof BoundExpression.QuantifiedArray
            && asExists(conjunct) instanceof Subquery exists
            && Unnesting.of(exists.query()) == null
            && Unnesting.withSubqueries(exists.query()) != null
        ? exists
        : conjunct;
  }

  /// Rewrites an `IN` conjunct to `EXISTS`, and returns any other as it is.
  static BoundExpression asExists(BoundExpression conjunct) {
    if (conjunct instanceof BoundExpression.QuantifiedArray in
        && !in.all()
        && Operators.isEquality(in.function().id())
        && Conjuncts.movable(in.left())
        && in.array() instanceof Subquery subquery
        && hasRowForEachElement(in, subquery)
        && DeterminismAnalyzer.isDeterministic(subquery.query())) {
      BoundQuery matches = member(in, subquery.query());
      return new Subquery(in.at(), Types.BOOL, -1, SubqueryKind.EXISTS, matches);
    }
    return conjunct;
  }

  /// A join evaluates the subquery for all its rows, also those that no outer row selects. A
  /// batched subquery does too, but it falls back to execution for each row.
  private static boolean canFailForOtherRows(BoundQuery query) {
    return !OuterReferences.columns(query).isEmpty() && canFail(query);
  }

  private static boolean canFail(BoundQuery query) {
    return Lists.any(QueryParts.expressions(query), Fallibility::dependsOnRow)
        || Lists.any(LogicalPlans.inputs(query), SubqueryToSemiJoin::canFail);
  }

  /// A subquery may instead return the whole array as its single value, or rows that are arrays.
  private static boolean hasRowForEachElement(
      BoundExpression.QuantifiedArray in, Subquery subquery) {
    return subquery.kind() == SubqueryKind.ARRAY
        && subquery.query().columns().getFirst().type().isArray() == in.left().type().isArray();
  }

  /// @param query the subquery
  /// @param relevant a query that has rows if and only if the subquery has a match
  private static @Nullable SubqueryToSemiJoin of(
      BoundExpression condition, JoinKind kind, BoundQuery query, BoundQuery relevant, int width) {
    Unnesting unnesting = Unnesting.of(relevant);
    if (unnesting == null || !DeterminismAnalyzer.isDeterministic(query)) {
      return null;
    }
    List<BoundExpression> on = unnesting.over(width);
    return JoinKey.among(on, width).isEmpty()
        ? null
        : new SubqueryToSemiJoin(
            condition, kind, BoundTrees.withoutRowAround(unnesting.rows()), on);
  }

  /// Strips the operators that do not affect whether a query returns any rows.
  public static BoundQuery existing(BoundQuery query) {
    return switch (query) {
      case BoundQuery.Project step -> existing(step.input());
      case BoundQuery.Sort step -> existing(step.input());
      case BoundQuery.Distinct step -> existing(step.input());
      case BoundQuery.DistinctOn step -> existing(step.input());
      case BoundQuery.Limit(var input, BoundExpression.Constant count, var offset)
          when offset == null && count.value() instanceof Long rows && rows > 0 ->
          existing(input);
      default -> query;
    };
  }

  /// Returns a query that has rows if and only if the left operand of `in` is among the values of
  /// `query`.
  private static BoundQuery member(BoundExpression.QuantifiedArray in, BoundQuery query) {
    return switch (query) {
      case BoundQuery.Distinct step -> member(in, step.input());
      case BoundQuery.Project step -> equal(in, step.expressions().getFirst(), step.input());
      default -> equal(in, Conjuncts.column(query, 0), query);
    };
  }

  private static BoundQuery equal(
      BoundExpression.QuantifiedArray in, BoundExpression value, BoundQuery query) {
    return new BoundQuery.Filter(
        query,
        new BoundExpression.Call(
            in.at(),
            in.function(),
            Types.BOOL,
            -1,
            List.of(BoundTrees.raise(in.left(), 1), value),
            false));
  }

  /// Returns the join by its keys alone, with a right input that has each key once; null if the
  /// keys cannot be grouped. It is the same join if {@link #hasOnlyKeys}.
  public @Nullable SubqueryToSemiJoin onDistinctKeys(int width) {
    List<JoinKey> keys = JoinKey.among(on, width);
    if (Lists.any(keys, key -> key.function() == null || !Order.exists(key.type()))) {
      return null;
    }
    Group distinct = LogicalPlans.group(rows, Lists.map(keys, JoinKey::right), List.of());
    List<BoundExpression> equalities = new ArrayList<>();
    for (JoinKey key : keys) {
      BoundExpression right =
          BoundTrees.shift(Conjuncts.column(distinct, equalities.size()), width);
      equalities.add(Comparisons.call(Objects.requireNonNull(key.function()), right, key.left()));
    }
    return new SubqueryToSemiJoin(condition, kind, distinct, equalities);
  }

  /// Returns whether the join computes a key of its left rows that can fail.
  public boolean hasFallibleLeftKey(int width) {
    return Lists.any(JoinKey.among(on, width), key -> Fallibility.dependsOnRow(key.left()));
  }

  public boolean hasOnlyKeys(int width) {
    return JoinKey.among(on, width).size() == on.size();
  }
}
