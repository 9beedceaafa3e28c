package io.halcyon.sql.execute;

import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundExpression.Subquery;
import io.halcyon.sql.bind.BoundExpression.Subquery.SubqueryKind;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.bind.BoundTrees;
import io.halcyon.sql.bind.Repeatable;
import io.halcyon.sql.execute.Joins.Equality;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A condition that a query has rows for the row around it, or has none, as a join with that query.
///
/// @param condition what it is
/// @param kind `SEMI` or `ANTI`
/// @param rows the query; it does not look at the row around
/// @param on conditions over the row around and, behind it, the query's rows; one at least is an
///   equality between them
/// @param grouped the same with each of the query's rows once, as far as they are looked at: where
///   they must but exist, more say nothing, and need not leave their shards; null if these cannot
///   see to it
record SemiJoin(
    BoundExpression condition,
    JoinKind kind,
    BoundQuery rows,
    List<BoundExpression> on,
    @Nullable SemiJoin grouped) {
  /// Returns the join that a condition is; null if it is none.
  ///
  /// @param width how many columns the rows around have
  static @Nullable SemiJoin of(BoundExpression condition, int width) {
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
              && hasRowForEachElement(in, subquery) ->
          of(condition, JoinKind.SEMI, subquery.query(), member(in, subquery.query()), width);
      default -> null;
    };
  }

  /// A subquery may instead give the whole array as its one value, or rows that are arrays.
  private static boolean hasRowForEachElement(
      BoundExpression.QuantifiedArray in, Subquery subquery) {
    return subquery.kind() == SubqueryKind.ARRAY
        && subquery.query().columns().getFirst().type().isArray() == in.left().type().isArray();
  }

  /// @param query the subquery
  /// @param relevant what has rows just if the condition is met
  private static @Nullable SemiJoin of(
      BoundExpression condition, JoinKind kind, BoundQuery query, BoundQuery relevant, int width) {
    Unnesting unnesting = Unnesting.of(relevant);
    if (unnesting == null || !Repeatable.is(query)) {
      return null;
    }
    List<BoundExpression> on = unnesting.over(width);
    List<Equality> equalities = Joins.equalities(on, width);
    if (equalities.isEmpty()) {
      return null;
    }
    BoundQuery rows = BoundTrees.withoutRowAround(unnesting.rows());
    SemiJoin grouped =
        equalities.size() == on.size() ? grouped(condition, kind, rows, equalities, width) : null;
    return new SemiJoin(condition, kind, rows, on, grouped);
  }

  private static @Nullable SemiJoin grouped(
      BoundExpression condition,
      JoinKind kind,
      BoundQuery rows,
      List<Equality> equalities,
      int width) {
    List<BoundExpression> keys = equalities.stream().map(Equality::right).toList();
    BoundQuery.Group groups =
        new BoundQuery.Group(
            rows,
            keys.stream().map(key -> new OutputColumn("", key.type(), key.modifier())).toList(),
            keys,
            List.of());
    if (GroupedScan.of(groups, List.of(), new Leakproof(UnaryOperator.identity())) == null) {
      return null;
    }
    List<BoundExpression> on = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      Equality equality = equalities.get(i);
      Function function = equality.function();
      if (function == null) {
        return null;
      }
      BoundExpression key = BoundTrees.shift(Conjuncts.column(groups, i), width);
      on.add(
          new BoundExpression.Call(
              key.at(), function, Types.BOOL, -1, List.of(key, equality.left()), false));
    }
    return new SemiJoin(condition, kind, groups, on, null);
  }

  /// Returns a query that has rows just if another one has: without what only says how they look.
  static BoundQuery existing(BoundQuery query) {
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

  /// Returns a query that has rows just if a value is among those of another one.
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
}
