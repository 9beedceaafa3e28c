package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.plan.estimate.Estimate;
import io.halcyon.sql.plan.estimate.JoinCardinality;
import io.halcyon.sql.plan.logical.JoinGraph;
import io.halcyon.sql.plan.logical.JoinKeyGuards;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Orders inner joins by cost. A greedy search produces a first plan. For up to ten inputs, dynamic
/// programming over connected subsets then finds the best plan, including bushy trees, unless the
/// search would take longer than running the greedy plan. One instance per join.

final class JoinEnumerator {
  private static final int EXHAUSTIVE_INPUTS_MAX = 10;

  /// The cost of considering one join, in the units of {@link Cost}.
  private static final double CANDIDATE_COST = 20;

  private final Planner planner;
  private final JoinGraph graph;
  private final RequiredProperties required;
  private final JoinCardinality cardinality;
  private final JoinMethodSelector methods;
  private final List<Tree> leaves = new ArrayList<>();

  /// A plan for a set of inputs.
  ///
  /// @param columns for each of the plan's columns, the index in the whole join
  /// @param fraction the fraction of the set's rows that the plan is expected to return before it
  ///   is stopped
  private record Tree(long set, JoinInput rows, int[] columns, double fraction) {
    double cost() {
      return rows.plan().cost().total();
    }
  }

  JoinEnumerator(Planner planner, JoinGraph graph, RequiredProperties required) {
    this.planner = planner;
    this.graph = graph;
    this.required = required;
    this.cardinality = planner.estimator().ofGraph(graph);
    this.methods = new JoinMethodSelector(planner, required.underLimit(), false);
    for (JoinGraph.Input input : graph.inputs()) {
      JoinInput rows =
          JoinInput.of(planner, input.query(), required.unordered(neededOf(leaves.size())));
      leaves.add(
          new Tree(
              1L << leaves.size(), rows, IntStream.range(input.first(), input.end()).toArray(), 1));
    }
  }

  /// Returns the needed columns of an input.
  BitSet neededOf(int index) {
    JoinGraph.Input input = graph.inputs().get(index);
    return neededAfter(1L << index).get(input.first(), input.end());
  }

  private BitSet neededAfter(long set) {
    BitSet needed = graph.neededAfter(set);
    needed.or(required.needed());
    return needed;
  }

  /// Returns the cheapest plan that is found, without the graph's residual predicates.
  PhysicalPlan best() {
    if (!planner.context().isEnabled(RuleName.REORDER_JOINS)) {
      return finish(
          leaves.stream().reduce((left, right) -> join(left, right, methods)).orElseThrow());
    }
    Tree greedy =
        greedy(
            Collections.min(leaves, Comparator.comparingDouble(leaf -> leaf.rows.plan().rows())),
            methods);
    boolean searches =
        leaves.size() <= EXHAUSTIVE_INPUTS_MAX
            && greedy.cost() > 2 * CostModel.ROUND_TRIP * leaves.size();
    return finish(searches ? exhaustive(greedy) : greedy);
  }

  /// Returns a plan that streams the first rows of one input through the other joins.
  ///
  /// @param keepsOrder whether the order of these rows must be kept
  PhysicalPlan drivenBy(int index, PhysicalPlan first, boolean keepsOrder) {
    Tree leaf = leaves.get(index);
    Tree driver =
        new Tree(
            leaf.set,
            JoinInput.fixed(first, leaf.rows.estimate()),
            leaf.columns,
            first.rows() / leaf.rows.plan().rows());
    return finish(greedy(driver, new JoinMethodSelector(planner, true, keepsOrder)))
        .withSorted(false);
  }

  /// Repeatedly adds the connected input that yields the cheapest and smallest join, until all are
  /// joined.
  private Tree greedy(Tree start, JoinMethodSelector by) {
    Tree tree = start;
    while (tree.set != graph.all()) {
      Tree left = tree;
      List<Tree> remaining = Lists.filter(leaves, leaf -> (leaf.set & left.set) == 0);
      List<Tree> connected = Lists.filter(remaining, leaf -> graph.connects(left.set, leaf.set));
      tree =
          Collections.min(
              Lists.map(connected.isEmpty() ? remaining : connected, leaf -> join(left, leaf, by)),
              Comparator.comparingDouble(each -> each.cost() + each.rows.plan().rows()));
    }
    return tree;
  }

  private Tree exhaustive(Tree greedy) {
    int all = (int) graph.all();
    @Nullable Tree[] best = new @Nullable Tree[all + 1];
    leaves.forEach(leaf -> best[(int) leaf.set] = leaf);
    double effort = 0;
    for (int set = 3; set <= all && effort < greedy.cost(); set++) {
      double bound = greedy.cost();
      for (int part = (set - 1) & set; part > 0; part = (part - 1) & set) {
        Tree left = best[set ^ part];
        Tree right = best[part];
        // Lookups may cost less than reading a single right input.
        if (left == null
            || right == null
            || left.cost() + (Integer.bitCount(part) > 1 ? right.cost() : 0) >= bound
            || !mayJoin(left.set, right.set)) {
          continue;
        }
        effort += CANDIDATE_COST;
        Tree joined = join(left, right, methods);
        if (joined.cost() < bound) {
          bound = joined.cost();
          best[set] = joined;
        }
      }
    }
    return Objects.requireNonNullElse(best[all], greedy);
  }

  /// A cross join is considered only with inputs that nothing connects to the others.
  private boolean mayJoin(long left, long right) {
    return graph.connects(left, right) || !graph.connects(right, graph.all() ^ right);
  }

  private Tree join(Tree left, Tree right, JoinMethodSelector by) {
    planner.context().checkCancelled();
    long set = left.set | right.set;
    int[] columns = Arrays.copyOf(left.columns, left.columns.length + right.columns.length);
    System.arraycopy(right.columns, 0, columns, left.columns.length, right.columns.length);
    int[] places = places(columns);
    BitSet later = neededAfter(set);
    BitSet needed = new BitSet();
    for (int i = 0; i < columns.length; i++) {
      needed.set(i, later.get(columns[i]));
    }
    List<BoundExpression> on =
        JoinKeyGuards.guardPredicates(
            Lists.map(
                graph.between(left.set, right.set),
                each -> BoundTrees.remap(each, index -> places[index])),
            left.columns.length);
    Estimate estimate = cardinality.of(set);
    PhysicalPlan plan =
        by.join(JoinKind.INNER, left.rows, right.rows, on, estimate.rows() * left.fraction, needed);
    return new Tree(
        set,
        JoinInput.fixed(
            plan, new Estimate(plan.rows(), index -> estimate.columns().apply(columns[index]))),
        columns,
        left.fraction);
  }

  private int[] places(int[] columns) {
    int[] places = new int[graph.inputs().getLast().end()];
    for (int i = 0; i < columns.length; i++) {
      places[columns[i]] = i;
    }
    return places;
  }

  private PhysicalPlan finish(Tree tree) {
    return Planner.rearranged(tree.rows.plan(), IntStream.of(places(tree.columns)));
  }
}
