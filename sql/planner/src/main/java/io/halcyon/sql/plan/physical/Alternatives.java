package io.halcyon.sql.plan.physical;

import io.halcyon.sql.bound.Ancestry;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A disjunction of join equalities, of which matching rows satisfy at least one: `u.id = m.sender
/// OR u.id = m.receiver`, or `t.id = ANY (p.tags)`. The join builds one hash table per equality. An
/// {@link Ancestry} is an equality with any of the ancestors of a path.
public record Alternatives(List<Match> matches) implements JoinSearch {
  private static final int MATCHES_MAX = 8;

  /// The key values of a row of one side: an expression's value, or its array elements.
  public record Values(BoundExpression expression, boolean elements) {
    public SqlType type() {
      return elements ? Types.elementOf(expression.type()) : expression.type();
    }
  }

  /// An equality between any key value of the left row and any key value of the right row.
  ///
  /// @param function the equality function that takes the right value as its first argument; null
  ///   if there is none
  public record Match(Values left, Values right, @Nullable Function function) {}

  /// Returns null if no conjunct of the join condition has this form.
  public static @Nullable Alternatives of(List<BoundExpression> on, int leftWidth) {
    for (BoundExpression condition : on) {
      List<Match> matches =
          Conjuncts.inEach(Conjuncts.disjuncts(condition), each -> match(each, leftWidth));
      if (matches != null && matches.size() <= MATCHES_MAX) {
        return new Alternatives(matches);
      }
    }
    return null;
  }

  private static @Nullable Match match(BoundExpression condition, int leftWidth) {
    JoinKey equality = JoinKey.of(condition, leftWidth);
    if (equality != null) {
      return new Match(
          new Values(equality.left(), false),
          new Values(equality.right(), false),
          equality.function());
    }
    Ancestry test = Ancestry.of(condition);
    if (test != null && !test.ofSeveral()) {
      return match(test.asJoinKeys(), leftWidth);
    }
    if (!(condition instanceof BoundExpression.QuantifiedArray in)
        || in.all()
        || !Operators.isEquality(in.function().id())
        || !Conjuncts.movable(in)
        || !Comparisons.hashable(in.left().type(), Types.elementOf(in.array().type()))) {
      return null;
    }
    if (Conjuncts.areApart(in.array(), in.left(), leftWidth)) {
      BoundExpression right = BoundTrees.shift(in.left(), -leftWidth);
      return new Match(new Values(in.array(), true), new Values(right, false), in.function());
    }
    if (Conjuncts.areApart(in.left(), in.array(), leftWidth)) {
      BoundExpression right = BoundTrees.shift(in.array(), -leftWidth);
      return new Match(new Values(in.left(), false), new Values(right, true), null);
    }
    return null;
  }

  @Override
  public String method() {
    return "Multi-Hash Join";
  }
}
