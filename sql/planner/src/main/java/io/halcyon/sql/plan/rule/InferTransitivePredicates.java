package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.QuantifiedArray;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.EquivalenceClasses;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Carries comparisons with fixed values across the equalities of a join.
///
/// ```
/// Join[a.x = b.x AND a.x = 7](a, b)  =>  Join[a.x = b.x AND a.x = 7 AND b.x = 7](a, b)
/// ```

final class InferTransitivePredicates implements Rule {
  @Override
  public RuleName name() {
    return RuleName.INFER_TRANSITIVE_PREDICATES;
  }

  @Override
  public boolean matchesOwnResult() {
    return true;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {

    if (!(node instanceof Join join) || join.lateral() || join.kind() == Kind.FULL) {
      return null;
    }
    int leftWidth = join.left().columns().size();
    List<BoundExpression> on = Conjuncts.of(join.condition());
    List<BoundExpression> facts = new ArrayList<>(on);
    collect(join.left(), 0, facts);
    collect(join.right(), leftWidth, facts);
    List<Fact> comparisons = facts.stream().map(Fact::of).filter(Objects::nonNull).toList();
    if (comparisons.isEmpty()) {
      return null;
    }
    Set<Fact> known = new HashSet<>(comparisons);
    int given = on.size();
    for (NavigableMap<Integer, BoundExpression> equal : EquivalenceClasses.of(facts)) {
      for (Fact fact : Lists.filter(comparisons, each -> equal.containsKey(each.column()))) {
        equal.forEach((index, column) -> {
          boolean preserved = join.kind() == (index < leftWidth ? Kind.LEFT : Kind.RIGHT);
          if (!preserved && known.add(new Fact(index, fact.symbol(), fact.any(), fact.value()))) {
            fact.addFor(column, on);
          }
        });
      }
    }
    return on.size() == given ? null : LogicalPlans.withCondition(join, on);
  }

  /// Adds predicates that hold for all rows of an input.
  private static void collect(BoundQuery input, int first, List<BoundExpression> facts) {
    BoundExpression condition = null;
    if (input instanceof Filter filter) {
      condition = filter.condition();
      collect(filter.input(), first, facts);
    } else if (input instanceof Join join
        && !join.lateral()
        && (join.kind() == Kind.INNER || join.kind() == Kind.LEFT)) {
      collect(join.left(), first, facts);
      if (join.kind() == Kind.INNER) {
        condition = join.condition();
        collect(join.right(), first + join.left().columns().size(), facts);
      }
    }
    Conjuncts.of(condition).forEach(each -> facts.add(BoundTrees.shift(each, first)));
  }

  /// `column symbol value`, or `column symbol ANY (value)`.
  private record Fact(int column, String symbol, boolean any, BoundExpression value) {
    static @Nullable Fact of(BoundExpression predicate) {
      return switch (predicate) {
        case Call call when call.arguments().size() == 2 -> {
          BoundExpression first = call.arguments().getFirst();
          BoundExpression second = call.arguments().getLast();
          yield isFixed(first)
              ? of(second, Comparisons.swapped(call.function()), false, first)
              : of(first, call.function(), false, second);
        }
        case QuantifiedArray in when !in.all() -> of(in.left(), in.function(), true, in.array());
        default -> null;
      };
    }

    private static @Nullable Fact of(
        BoundExpression column, @Nullable Function function, boolean any, BoundExpression value) {
      String symbol = function == null ? null : Comparisons.symbol(function);
      int index = Comparisons.columnIndex(column);
      return symbol != null && index >= 0 && Comparisons.keepsEquality(column) && isFixed(value)
          ? new Fact(index, symbol, any, value)
          : null;
    }

    private static boolean isFixed(BoundExpression value) {
      return value instanceof BoundExpression.Leaf
          ? Comparison.isFixed(value)
          : Folding.isImmutable(value, true);
    }

    void addFor(BoundExpression other, List<BoundExpression> predicates) {
      Operator operator =
          Operators.exact(symbol, other.type(), any ? Types.elementOf(value.type()) : value.type());
      Function function = operator == null ? null : Functions.find(operator.function());
      if (function != null) {
        predicates.add(
            any
                ? new QuantifiedArray(other.at(), function, false, other, value)
                : Comparisons.call(function, other, value));
      }
    }
  }
}
