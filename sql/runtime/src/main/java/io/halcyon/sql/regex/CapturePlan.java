package io.halcyon.sql.regex;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// The tree of parts among which a match is divided. Only groups and back references need their own
/// bounds; the text between them is matched as a whole.
///
/// @param node the part's subexpression
/// @param greediness whether it prefers the longest or the shortest match
/// @param greeds all preferences that occur in it
/// @param firstGroup its lowest group number; above `lastGroup` if it has no group
/// @param references whether it has back references, so that its automaton accepts a superset
record CapturePlan(
    Node node,
    Shape shape,
    Greediness greediness,
    Set<Greediness> greeds,
    int firstGroup,
    int lastGroup,
    boolean references) {

  /// How a part's text is divided further.
  sealed interface Shape {}

  /// A part that is not divided.
  record Whole() implements Shape {}

  record Group(int number, CapturePlan body) implements Shape {}

  record Concatenation(List<CapturePlan> parts) implements Shape {}

  record Alternatives(List<CapturePlan> branches) implements Shape {}

  /// @param max -1 for no bound
  record Loop(CapturePlan body, int min, int max) implements Shape {}

  /// A possibly repeated back reference.
  ///
  /// @param max -1 for no bound
  record Copies(int number, int min, int max) implements Shape {}

  static CapturePlan of(Node node) {
    return of(node, true);
  }

  /// @param last whether nothing follows the node in its branch
  private static CapturePlan of(Node node, boolean last) {
    return switch (node) {
      case Node.Empty _, Node.One _, Node.Boundary _, Node.Look _ -> whole(node, Greediness.NONE);
      case Node.BackReference reference -> copies(node, reference, 1, 1, Greediness.NONE);
      case Node.Capture(Node inner, int number) -> {
        CapturePlan body = of(inner);
        yield new CapturePlan(
            node,
            new Group(number, body),
            body.greediness,
            body.greeds,
            number,
            Math.max(number, body.lastGroup),
            body.references);
      }
      case Node.Choice(List<Node> nodes) -> {
        List<CapturePlan> branches = nodes.stream().map(CapturePlan::of).toList();
        yield over(node, new Alternatives(branches), Greediness.LONGEST, branches);
      }
      case Node.Sequence(List<Node> nodes) -> {
        List<CapturePlan> each = new ArrayList<>();
        nodes.forEach(part -> each.add(of(part, each.size() == nodes.size() - 1)));
        List<CapturePlan> parts = merged(each);
        yield over(node, new Concatenation(parts), Greediness.NONE, parts);
      }
      case Node.Repeat repeat -> repeated(repeat, last);
    };
  }

  private boolean isPlain() {
    return firstGroup > lastGroup && !references;
  }

  private static CapturePlan repeated(Node.Repeat repeat, boolean last) {
    if (repeat.max() == 0) {
      return whole(repeat, Greediness.NONE);
    }
    if (repeat.body() instanceof Node.BackReference reference) {
      return copies(repeat, reference, repeat.min(), repeat.max(), repeat.greediness());
    }
    CapturePlan body = of(repeat.body());
    if (repeat.min() == 1 && repeat.max() == 1) {
      // In PostgreSQL {1,1} gives no preference to a branch's last group that has none itself.
      boolean ignored = last && !body.isPlain() && body.greediness == Greediness.NONE;
      return over(
          repeat, body.shape, ignored ? Greediness.NONE : repeat.greediness(), List.of(body));
    }
    if (repeat.min() == 0 || body.references) {
      Loop loop = new Loop(body, repeat.min(), repeat.max());
      return over(repeat, loop, repeat.greediness(), List.of(body));
    }
    // Groups keep the last iteration only, and the earlier ones choose their length together.
    int earlierMax = repeat.max() < 0 ? -1 : repeat.max() - 1;
    Node earlier =
        new Node.Repeat(repeat.body(), repeat.min() - 1, earlierMax, repeat.greediness());
    List<CapturePlan> parts =
        List.of(whole(earlier, repeat.greediness().or(body.greediness)), body);
    return over(repeat, new Concatenation(parts), repeat.greediness(), parts);
  }

  /// Merges adjacent parts that have no groups and whose preferences agree. The part that ends such
  /// a run is not merged.
  private static List<CapturePlan> merged(List<CapturePlan> parts) {
    List<CapturePlan> merged = new ArrayList<>();
    List<CapturePlan> run = new ArrayList<>();
    Set<Greediness> greeds = EnumSet.noneOf(Greediness.class);
    for (CapturePlan part : parts) {
      greeds.addAll(part.greeds);
      if (part.isPlain()
          && !(greeds.contains(Greediness.LONGEST) && greeds.contains(Greediness.SHORTEST))) {
        run.add(part);
      } else {
        endRun(run, merged);
        merged.add(part);
        greeds.clear();
      }
    }
    endRun(run, merged);
    return List.copyOf(merged);
  }

  private static void endRun(List<CapturePlan> run, List<CapturePlan> merged) {
    if (!run.isEmpty()) {
      Node all = new Node.Sequence(run.stream().map(CapturePlan::node).toList());
      merged.add(over(all, new Whole(), Greediness.NONE, run));
      run.clear();
    }
  }

  private static CapturePlan whole(Node node, Greediness greediness) {
    return over(node, new Whole(), greediness, List.of());
  }

  private static CapturePlan copies(
      Node node, Node.BackReference reference, int min, int max, Greediness greediness) {
    Copies copies = new Copies(reference.number(), min, max);
    return new CapturePlan(
        node, copies, greediness, EnumSet.of(greediness), Integer.MAX_VALUE, 0, true);
  }

  /// @param own the part's preference; if none, that of the first inner part that has one
  private static CapturePlan over(Node node, Shape shape, Greediness own, List<CapturePlan> inner) {
    Greediness greediness = own;
    Set<Greediness> greeds = EnumSet.of(own);
    int first = Integer.MAX_VALUE;
    int last = 0;
    boolean references = false;
    for (CapturePlan part : inner) {
      greediness = greediness.or(part.greediness);
      greeds.addAll(part.greeds);
      first = Math.min(first, part.firstGroup);
      last = Math.max(last, part.lastGroup);
      references |= part.references;
    }
    Shape needed = first > last && !references ? new Whole() : shape;
    return new CapturePlan(node, needed, greediness, greeds, first, last, references);
  }
}
