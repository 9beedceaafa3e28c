package io.halcyon.sql.execute;

import io.halcyon.sql.access.Ranking;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundQuery.Join.Kind;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Says outer joins in ways that leave more choice. Stateless.
final class OuterJoins {
  private OuterJoins() {}

  /// Returns what kind a join comes to under conditions: rows without a partner need not be kept if
  /// the conditions reject them (Galindo-Legaria and Rosenthal, *Outerjoin Simplification and
  /// Reordering for Query Optimization*, 1997, section 2.1).
  static Kind kind(BoundQuery.Join join, List<BoundExpression> conditions) {
    if (join.kind() == Kind.INNER || join.lateral()) {
      return join.kind();
    }
    int leftWidth = join.left().columns().size();
    boolean keepsLeft =
        join.kind() != Kind.RIGHT
            && conditions.stream().noneMatch(each -> rejects(each, column -> column >= leftWidth));
    boolean keepsRight =
        join.kind() != Kind.LEFT
            && conditions.stream().noneMatch(each -> rejects(each, column -> column < leftWidth));
    if (keepsLeft) {
      return keepsRight ? Kind.FULL : Kind.LEFT;
    }
    return keepsRight ? Kind.RIGHT : Kind.INNER;
  }

  /// Returns whether a condition cannot be true where some columns are NULL.
  private static boolean rejects(BoundExpression condition, IntPredicate absent) {
    return switch (condition) {
      case BoundExpression.And(_, var operands) ->
          operands.stream().anyMatch(each -> rejects(each, absent));
      case BoundExpression.Or(_, var operands) ->
          operands.stream().allMatch(each -> rejects(each, absent));
      case BoundExpression.IsNull(_, var operand, boolean negated) ->
          negated && isNull(operand, absent);
      case BoundExpression.QuantifiedArray in ->
          !in.all() && in.function().strict() && isNull(in.left(), absent);
      default -> isNull(condition, absent);
    };
  }

  private static boolean isNull(BoundExpression value, IntPredicate absent) {
    return switch (value) {
      case BoundExpression.Column column -> column.levelsUp() == 0 && absent.test(column.index());
      case BoundExpression.Relabel relabel -> isNull(relabel.operand(), absent);
      case BoundExpression.Not not -> isNull(not.operand(), absent);
      case BoundExpression.Call call ->
          call.function().strict()
              && call.arguments().stream().anyMatch(each -> isNull(each, absent));
      default -> false;
    };
  }

  /// Opens a right join as the left join of its sides swapped, whose kept rows can have their
  /// partners looked up; null if its conditions cannot be moved.
  static @Nullable Opened swapped(BoundQuery.Join join, Request request, Joins joins) {
    BoundExpression on = join.condition();
    if ((on != null && !Conjuncts.movable(on))
        || !request.conditions().stream().allMatch(Conjuncts::movable)) {
      return null;
    }
    int leftWidth = join.left().columns().size();
    int rightWidth = join.right().columns().size();
    int[] places =
        IntStream.range(0, leftWidth + rightWidth)
            .map(i -> i < leftWidth ? i + rightWidth : i - leftWidth)
            .toArray();
    BitSet needed = new BitSet();
    request.needed().stream().filter(i -> i < places.length).forEach(i -> needed.set(places[i]));
    Ranking ranking = FirstJoined.within(request.ranking(), leftWidth, places.length);
    Request asked =
        Request.of(needed)
            .withConditions(
                request.conditions().stream().map(each -> Conjuncts.moved(each, places)).toList())
            .ranked(ranking);
    BoundQuery.Join other =
        new BoundQuery.Join(
            Kind.LEFT,
            join.right(),
            join.left(),
            on == null ? null : Conjuncts.moved(on, places),
            false,
            BoundQuery.Join.cross(join.right(), join.left()).columns());
    return Opened.unsorted(Sources.rearranged(joins.open(other, asked).rows(), places));
  }
}
