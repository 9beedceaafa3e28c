package io.halcyon.sql.plan.logical;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.UserCalls;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits a correlated query into an uncorrelated query and its correlated predicates. The
/// predicates are pulled up above the query, where they can become join conditions (Galindo-Legaria
/// and Joshi, Orthogonal Optimization of Subqueries and Aggregation, 2001, section 2.3).
///
/// @param rows does not reference the nearest outer row, but may reference rows further out
/// @param conditions at least one predicate over the columns of `rows` and, one level up, of the
///   outer row
public record Unnesting(BoundQuery rows, List<BoundExpression> conditions) {
  /// Splits a query. Returns null if it has outer references that cannot be pulled up.
  public static @Nullable Unnesting of(BoundQuery query) {
    Unnesting parts = withSubqueries(query);
    return parts != null && parts.conditions.stream().allMatch(Conjuncts::movable) ? parts : null;
  }

  /// As {@link #of}, but the conditions may have subqueries that refer to either row.
  public static @Nullable Unnesting withSubqueries(BoundQuery query) {
    List<BoundExpression> conditions = new ArrayList<>();
    BoundQuery rows = pull(query, conditions);
    return rows == null || conditions.isEmpty() ? null : new Unnesting(rows, conditions);
  }

  private static @Nullable BoundQuery pull(BoundQuery query, List<BoundExpression> pulled) {
    if (OuterReferences.columns(query).isEmpty()) {
      return query;
    }
    return switch (query) {
      case BoundQuery.Filter(var input, var condition) -> {
        BoundQuery rows = pull(input, pulled);
        List<BoundExpression> kept = kept(condition, pulled);
        yield rows == null || kept == null
            ? null
            : kept.isEmpty() ? rows : new BoundQuery.Filter(rows, Conjuncts.all(kept));
      }
      case BoundQuery.Join join when !join.lateral() -> join(join, pulled);
      default -> null;
    };
  }

  /// Pulls up the correlated conjuncts.
  ///
  /// @return the other conjuncts; null if a correlated one cannot be moved
  private static @Nullable List<BoundExpression> kept(
      @Nullable BoundExpression condition, List<BoundExpression> pulled) {
    List<BoundExpression> kept = new ArrayList<>();
    for (BoundExpression each : Conjuncts.of(condition)) {
      if (OuterReferences.columns(each).isEmpty()) {
        kept.add(each);
      } else if (Conjuncts.movable(each)
          || (DeterminismAnalyzer.isDeterministic(each) && UserCalls.in(List.of(each)).isEmpty())) {
        pulled.add(each);
      } else {
        return null;
      }
    }
    return kept;
  }

  private static @Nullable BoundQuery join(BoundQuery.Join join, List<BoundExpression> pulled) {
    List<BoundExpression> ofRight = new ArrayList<>();
    BoundQuery left = pull(join.left(), pulled);
    BoundQuery right = pull(join.right(), ofRight);
    List<BoundExpression> on = kept(join.condition(), join.kind() == Kind.INNER ? pulled : ofRight);
    boolean whole = join.kind() == Kind.INNER || (join.kind() == Kind.LEFT && ofRight.isEmpty());
    if (left == null || right == null || on == null || !whole) {
      return null;
    }
    int leftWidth = left.columns().size();
    ofRight.forEach(condition -> pulled.add(BoundTrees.shift(condition, leftWidth)));
    return new BoundQuery.Join(
        join.kind(), left, right, on.isEmpty() ? null : Conjuncts.all(on), false, join.columns());
  }

  /// Returns the predicates as the condition of a join with the outer rows.
  ///
  /// @param width the number of outer columns, which come first
  public List<BoundExpression> over(int width) {
    return JoinKeyGuards.guardPredicates(
        Lists.map(conditions, each -> BoundTrees.appendToOuterRow(each, width)), width);
  }
}
