package io.halcyon.checker.transactions;

import io.halcyon.checker.transactions.graph.Components;
import io.halcyon.checker.transactions.graph.CycleSearch;
import io.halcyon.checker.transactions.graph.Hop;
import io.halcyon.checker.transactions.graph.Relation;
import io.halcyon.checker.transactions.graph.Shape;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds cycles of each anomaly class: first over dependencies alone, then with process order, then
/// with real-time order. A component that has a cycle under fewer assumptions is not searched again
/// under more. With an order, only the worst class found in a component is reported.
final class CycleDetector {
  private static final Set<Relation> DEPENDENCIES =
      EnumSet.of(Relation.WW, Relation.WR, Relation.RW);
  private static final Set<Relation> REAL_TIME =
      EnumSet.of(Relation.REALTIME, Relation.TIMED_WW, Relation.TIMED_RW);

  private final Edges edges;
  private final IsolationModel model;
  private final Findings findings;
  private final long stepsMax;
  private final int examplesMax;

  /// The ids of the transactions of each reported cycle.
  private final Set<Set<Long>> reported = new HashSet<>();

  private final Set<Long> inCycle = new HashSet<>();

  CycleDetector(
      Edges edges, IsolationModel model, Findings findings, long stepsMax, int examplesMax) {
    this.edges = edges;
    this.model = model;
    this.findings = findings;
    this.stepsMax = stepsMax;
    this.examplesMax = examplesMax;
  }

  void run() {
    findCycles(EnumSet.noneOf(Relation.class));
    if (model.ordersProcesses()) {
      edges.addProcesses();
      findCycles(EnumSet.of(Relation.PROCESS));
    }
    if (model.ordersRealTime()) {
      edges.addRealTime();
      findCycles(REAL_TIME);
    }
  }

  private void findCycles(Set<Relation> orders) {
    Set<Relation> relations = EnumSet.copyOf(DEPENDENCIES);
    relations.addAll(orders);
    Set<Integer> old = new HashSet<>();
    List<int[]> components = new ArrayList<>();
    for (int[] component : Components.of(edges.graph(), relations)) {
      if (isNew(component)) {
        components.add(component);
      } else {
        for (int node : component) {
          old.add(node);
        }
      }
    }
    if (components.isEmpty()) {
      return;
    }
    CycleSearch search = new CycleSearch(edges.graph(), stepsMax);
    searchOwnComponents(search, Shape.dirtyWrite(orders), AnomalyKind.G0, old);
    searchOwnComponents(search, Shape.circularInformation(orders), AnomalyKind.G1C, old);
    searchComponents(search, Shape.single(orders), AnomalyKind.G_SINGLE, components);
    searchComponents(search, Shape.nonAdjacent(orders), AnomalyKind.G_NONADJACENT, components);
    searchComponents(search, Shape.antiDependencies(orders), AnomalyKind.G2_ITEM, components);
    int examples = 0;
    for (int[] component : components) {
      if (examples < examplesMax && isNew(component)) {
        // Every component has some cycle; one search is enough to find it.
        search.shortest(component, Shape.any(relations)).ifPresent(this::report);
        examples++;
      }
    }
  }

  /// Searches the components that the shape's own relations form.
  private void searchOwnComponents(
      CycleSearch search, Shape shape, AnomalyKind kind, Set<Integer> old) {
    List<int[]> components = new ArrayList<>();
    for (int[] component : Components.of(edges.graph(), shape.allowed())) {
      if (!old.contains(component[0])) {
        components.add(component);
      }
    }
    searchComponents(search, shape, kind, components);
  }

  private void searchComponents(
      CycleSearch search, Shape shape, AnomalyKind kind, List<int[]> components) {
    int examples = 0;
    for (int[] component : components) {
      // One stale read can merge a whole history into one component, whose other cycles add
      // nothing.
      if (examples == examplesMax || (shape.ordered() && !isNew(component))) {
        continue;
      }
      Optional<List<Hop>> cycle = search.shortest(component, shape);
      cycle.ifPresent(this::report);
      examples += cycle.isPresent() ? 1 : 0;
      if (cycle.isEmpty() && search.gaveUp() && model.proscribes(kind)) {
        findings.gap(
            "the search for %s in a component of %d nodes was given up after %d steps"
                .formatted(kind.title(), component.length, stepsMax));
      }
    }
  }

  /// Returns whether no reported cycle lies in the component.
  private boolean isNew(int[] component) {
    for (int node : component) {
      if (edges.isTransaction(node) && inCycle.contains(edges.transaction(node).id())) {
        return false;
      }
    }
    return true;
  }

  /// Reports a cycle unless a worse one joins the same transactions.
  private void report(List<Hop> hops) {
    List<Dependency> cycle = new ArrayList<>(hops.stream().map(edges::dependency).toList());
    int first = 0;
    for (int i = 0; i < cycle.size(); i++) {
      if (cycle.get(i).from().invokedNanos() < cycle.get(first).from().invokedNanos()) {
        first = i;
      }
    }
    Collections.rotate(cycle, -first);
    Set<Long> members = new HashSet<>();
    cycle.forEach(each -> members.add(each.from().id()));
    if (reported.add(members)) {
      inCycle.addAll(members);
      AnomalyKind kind = CycleKinds.of(cycle);
      findings.add(kind, () -> Anomaly.cycle(kind, cycle));
    }
  }
}
