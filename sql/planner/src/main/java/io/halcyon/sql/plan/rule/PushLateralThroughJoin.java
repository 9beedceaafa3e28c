package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinGraph;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Moves a lateral join below a cross product, to the inputs that its right side refers to. Its
/// columns can then be the keys by which the other inputs are joined.
///
/// ```
/// LateralJoin(Join(a, b), Values[a.x; a.y])  =>  Join(LateralJoin(a, Values[a.x; a.y]), b)
/// ```
///
/// The rule does not cross a join with a condition, because the condition may guard the right side
/// or filter out most of its input rows.
final class PushLateralThroughJoin implements Rule {
  @Override
  public RuleName name() {
    return RuleName.PUSH_LATERAL_THROUGH_JOIN;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {
    BoundQuery input = node instanceof Filter filter ? filter.input() : node;
    if (!(input instanceof Join join) || !join.lateral() || join.kind() != Kind.INNER) {
      return null;
    }
    List<BoundExpression> above = Conjuncts.of(join.condition());
    if (node instanceof Filter filter) {
      above.addAll(Conjuncts.of(filter.condition()));
    }
    List<JoinGraph.Input> inputs = new ArrayList<>();
    List<BoundExpression> predicates = new ArrayList<>();
    flatten(join.left(), 0, inputs, predicates);
    if (inputs.size() == 1
        || above.isEmpty()
        || DeterminismAnalyzer.hasEffects(join)
        || !predicates.stream().allMatch(Conjuncts::movable)) {
      return null;
    }
    BitSet near = connected(OuterReferences.columns(join.right()), inputs, predicates);
    int leftWidth = join.left().columns().size();
    if (near.isEmpty() || !Lists.any(above, each -> linksRightWithOthers(each, near, leftWidth))) {
      return null;
    }
    return LogicalPlans.filter(reordered(join, inputs, predicates, near), above);
  }

  private static void flatten(
      BoundQuery node, int first, List<JoinGraph.Input> inputs, List<BoundExpression> predicates) {
    BoundExpression condition = null;
    if (node instanceof Filter filter) {
      flatten(filter.input(), first, inputs, predicates);
      condition = filter.condition();
    } else if (node instanceof Join join && JoinGraph.isInnerJoin(join)) {
      flatten(join.left(), first, inputs, predicates);
      flatten(join.right(), first + join.left().columns().size(), inputs, predicates);
      condition = join.condition();
    } else {
      inputs.add(new JoinGraph.Input(node, first));
    }
    Conjuncts.of(condition).forEach(each -> predicates.add(BoundTrees.shift(each, first)));
  }

  /// Returns all columns of the inputs that have one of some columns, or that predicates connect
  /// with such an input.
  private static BitSet connected(
      BitSet columns, List<JoinGraph.Input> inputs, List<BoundExpression> predicates) {
    BitSet found = (BitSet) columns.clone();
    int before;
    do {
      before = found.cardinality();
      for (JoinGraph.Input input : inputs) {
        if (isAmong(input, found)) {
          found.set(input.first(), input.end());
        }
      }
      Lists.map(predicates, Conjuncts::columns).stream()
          .filter(found::intersects)
          .forEach(found::or);
    } while (found.cardinality() > before);
    return found;
  }

  private static boolean isAmong(JoinGraph.Input input, BitSet columns) {
    return !columns.get(input.first(), input.end()).isEmpty();
  }

  private static boolean linksRightWithOthers(
      BoundExpression predicate, BitSet near, int leftWidth) {
    BitSet columns = Conjuncts.columns(predicate);
    columns.andNot(near);
    return columns.length() > leftWidth && columns.nextSetBit(0) < leftWidth;
  }

  /// Returns the join without its condition: the near inputs, its right input, then the others.
  private static BoundQuery reordered(
      Join join, List<JoinGraph.Input> inputs, List<BoundExpression> predicates, BitSet near) {
    int[] places = new int[join.columns().size()];
    BoundQuery nearRows = product(Lists.filter(inputs, input -> isAmong(input, near)), 0, places);
    int leftWidth = join.left().columns().size();
    for (int i = leftWidth; i < places.length; i++) {
      places[i] = nearRows.columns().size() + i - leftWidth;
    }
    List<BoundExpression> own =
        Lists.filter(predicates, each -> Conjuncts.columns(each).intersects(near));
    BoundQuery lateral =
        Join.of(
            Kind.INNER,
            LogicalPlans.filter(
                nearRows, Lists.map(own, each -> BoundTrees.remap(each, at -> places[at]))),
            BoundTrees.remapOuterRow(join.right(), at -> places[at], 0),
            null,
            true);
    BoundQuery farRows =
        product(
            Lists.filter(inputs, input -> !isAmong(input, near)), lateral.columns().size(), places);
    return LogicalPlans.filter(
        LogicalPlans.select(Join.cross(lateral, farRows), IntStream.of(places)),
        Lists.filter(predicates, each -> !Conjuncts.columns(each).intersects(near)));
  }

  /// Returns the cross product of inputs, and records the new indexes of their columns in `places`,
  /// starting at `first`.
  private static BoundQuery product(List<JoinGraph.Input> inputs, int first, int[] places) {
    int next = first;
    for (JoinGraph.Input input : inputs) {
      for (int column = input.first(); column < input.end(); column++) {
        places[column] = next++;
      }
    }
    return inputs.stream().map(JoinGraph.Input::query).reduce(Join::cross).orElseThrow();
  }
}
