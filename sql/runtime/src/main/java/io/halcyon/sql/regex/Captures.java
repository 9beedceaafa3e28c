package io.halcyon.sql.regex;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Divides a match among the groups of its expression (PostgreSQL manual, 9.7.3.5): earlier parts
/// choose their length first.
///
/// A part may end where its automaton, run forward, meets the automaton of what follows, run
/// backward from the end of the match. The preferred of these positions is always right, unless
/// back references or a bound on iterations rule it out; only then is another tried.
///
/// Not thread-safe.
final class Captures {
  private final PartAutomata automata;
  private final int[] text;
  private final int foldsBelow;
  private final StepBudget budget;
  private final int[] starts;
  private final int[] ends;

  /// @param foldsBelow back references ignore the case of the code points below it
  Captures(PartAutomata automata, int groups, int[] text, int foldsBelow, StepBudget budget) {
    this.automata = automata;
    this.text = text;
    this.foldsBelow = foldsBelow;
    this.budget = budget;
    starts = new int[groups + 1];
    ends = new int[groups + 1];
    Arrays.fill(starts, -1);
    Arrays.fill(ends, -1);
  }

  /// Returns the match after {@link #assign} has succeeded for the whole expression.
  Regex.Match match(int from, int to) {
    starts[0] = from;
    ends[0] = to;
    return new Regex.Match(starts, ends);
  }

  /// Sets the groups of a part whose automaton accepts the text between two positions.
  ///
  /// @return false, with the part's groups unset, if its back references do not match
  boolean assign(CapturePlan part, int from, int to) {
    budget.spend(1);
    unset(part);
    boolean matches =
        switch (part.shape()) {
          case CapturePlan.Whole _ -> true;
          case CapturePlan.Group(int number, CapturePlan body) -> {
            starts[number] = from;
            ends[number] = to;
            yield assign(body, from, to);
          }
          case CapturePlan.Alternatives(List<CapturePlan> branches) ->
              branches.stream().anyMatch(branch -> assignIfAccepted(branch, from, to));
          case CapturePlan.Concatenation parts -> concatenation(parts, from, to);
          case CapturePlan.Loop loop -> from == to ? emptyLoop(loop, to) : loop(loop, from, to);
          case CapturePlan.Copies copies -> areCopies(copies, from, to);
        };
    if (!matches) {
      unset(part);
    }
    return matches;
  }

  private void unset(CapturePlan part) {
    for (int group = part.firstGroup(); group <= part.lastGroup(); group++) {
      starts[group] = -1;
      ends[group] = -1;
    }
  }

  private boolean assignIfAccepted(CapturePlan part, int from, int to) {
    return simulation(automata.forward(part)).end(from, to, false) == to && assign(part, from, to);
  }

  private boolean concatenation(CapturePlan.Concatenation concatenation, int from, int to) {
    List<CapturePlan> parts = concatenation.parts();
    BitSet[] rests = simulation(automata.backward(concatenation)).suffixLengths(from, to);
    Deque<Candidates> path = new ArrayDeque<>();
    path.push(candidates(parts.getFirst(), 0, from, to, rests[0]));
    while (!path.isEmpty()) {
      Candidates current = path.element();
      int end = current.next();
      int next = current.index + 1;
      if (end < 0) {
        path.pop();
      } else if (assign(parts.get(current.index), current.from, end)) {
        if (next < parts.size() - 1) {
          path.push(candidates(parts.get(next), next, end, to, rests[next]));
        } else if (assign(parts.getLast(), end, to)) {
          return true;
        }
      }
    }
    return false;
  }

  /// One empty iteration is preferred to none, except by a non-greedy body. As in PostgreSQL, the
  /// iteration that reaches the end of a loop's text is its last, also if more are required.
  private boolean emptyLoop(CapturePlan.Loop loop, int at) {
    boolean optional = loop.min() == 0;
    return (optional && loop.body().greediness() == Greediness.SHORTEST)
        || (loop.min() <= 1 && assignIfAccepted(loop.body(), at, at))
        || optional;
  }

  private boolean loop(CapturePlan.Loop loop, int from, int to) {
    record Attempt(int index, int from) {}
    CapturePlan body = loop.body();
    if (loop.max() == 1) {
      return assign(body, from, to);
    }
    BitSet rest = simulation(automata.backward(loop)).suffixLengths(from, to)[0];
    Set<Attempt> failed = new HashSet<>();
    Deque<Candidates> path = new ArrayDeque<>();
    path.push(candidates(body, 0, from, to, rest));
    while (!path.isEmpty()) {
      Candidates current = path.element();
      int end = current.next();
      int done = current.index + 1;
      if (end < 0) {
        failed.add(new Attempt(path.pop().index, current.from));
      } else if (end == to) {
        if (done >= loop.min() && assign(body, current.from, to)) {
          return true;
        }
      } else if (mayContinue(loop, done, end - current.from, to - end)
          && !failed.contains(new Attempt(done, end))
          && (!body.references() || assign(body, current.from, end))) {
        if (loop.max() < 0 && !body.references()) {
          // This choice cannot fail, so no backtracking is needed.
          path.clear();
        }
        path.push(candidates(body, done, end, to, rest));
      }
    }
    return false;
  }

  /// An iteration may be empty only if too little text is left for the required ones.
  private static boolean mayContinue(CapturePlan.Loop loop, int done, int length, int left) {
    return done != loop.max() && (length > 0 || loop.min() - done >= left);
  }

  private boolean areCopies(CapturePlan.Copies copies, int from, int to) {
    int start = starts[copies.number()];
    int length = ends[copies.number()] - start;
    if (start < 0 || length == 0) {
      return start >= 0 && from == to;
    }
    int count = (to - from) / length;
    if (from + count * length != to
        || count < copies.min()
        || (copies.max() >= 0 && count > copies.max())) {
      return false;
    }
    budget.spend(to - from);
    for (int i = 0; i < to - from; i++) {
      if (folded(text[from + i]) != folded(text[start + i % length])) {
        return false;
      }
    }
    return true;
  }

  private int folded(int c) {
    return c < foldsBelow ? Character.toLowerCase(c) : c;
  }

  /// @param rest the possible lengths of the text after the part
  private Candidates candidates(CapturePlan part, int index, int from, int to, BitSet rest) {
    BitSet lengths = simulation(automata.forward(part)).lengths(from, to);
    for (int length = lengths.nextSetBit(0); length >= 0; length = lengths.nextSetBit(length + 1)) {
      if (!rest.get(to - from - length)) {
        lengths.clear(length);
      }
    }
    return new Candidates(index, from, lengths, part.greediness());
  }

  private Simulation simulation(Automaton automaton) {
    return new Simulation(automaton, text, budget);
  }
}
