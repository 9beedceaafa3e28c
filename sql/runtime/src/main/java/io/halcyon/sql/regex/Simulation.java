package io.halcyon.sql.regex;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs an automaton over a text, all its states at once. Not thread-safe.
final class Simulation {
  private final Automaton automaton;
  private final int[] text;
  private final StepBudget budget;
  private int[] current;
  private int[] following;
  private int currentCount;
  private final int[] seenAt;
  private final int step;
  private int[] stack = new int[16];
  private int generation;

  Simulation(Automaton automaton, int[] text, StepBudget budget) {
    this.automaton = automaton;
    this.text = text;
    this.step = automaton.backward ? -1 : 1;
    this.budget = budget;
    this.current = new int[automaton.states.size()];
    this.following = new int[automaton.states.size()];
    this.seenAt = new int[automaton.states.size()];
  }

  /// Returns whether there is a match anywhere from `from` on.
  boolean findsAny(int from) {
    currentCount = 0;
    generation++;
    for (int at = from; ; at++) {
      if (enter(automaton.start, at)) {
        return true;
      }
      if (at >= text.length) {
        return false;
      }
      if (advance(at)) {
        return true;
      }
    }
  }

  /// Returns the states in which {@link #findsAny} begins on a text that is not empty; null if it
  /// has a match there. The automaton must be one that {@link LazyDfa#supports}.
  static @Nullable BitSet startOfSearch(Automaton automaton) {
    Simulation simulation = new Simulation(automaton, new int[1], new StepBudget());
    return simulation.begin(0) ? null : simulation.states();
  }

  /// Returns the states of {@link #findsAny} after one more character; null if it has a match then.
  static @Nullable BitSet stepOfSearch(Automaton automaton, BitSet states, int c, boolean last) {
    int[] text = last ? new int[] {c} : new int[] {c, 0};
    Simulation simulation = new Simulation(automaton, text, new StepBudget());
    for (int state = states.nextSetBit(0); state >= 0; state = states.nextSetBit(state + 1)) {
      simulation.current[simulation.currentCount++] = state;
    }
    return simulation.advance(0) || simulation.enter(automaton.start, 1)
        ? null
        : simulation.states();
  }

  private BitSet states() {
    BitSet states = new BitSet();
    for (int i = 0; i < currentCount; i++) {
      states.set(current[i]);
    }
    return states;
  }

  /// Returns the end of the longest or shortest match that begins at `from`; -1 if there is none.
  ///
  /// @param limit where the match must end at the latest
  int end(int from, int limit, boolean shortest) {
    int end = begin(from) ? from : -1;
    for (int at = from; at < limit && currentCount > 0; at++) {
      if (shortest && end >= 0) {
        return end;
      }
      if (advance(at)) {
        end = at + 1;
      }
    }
    return end;
  }

  /// Returns the lengths of all matches that begin at `from` and end at `limit` at the latest.
  BitSet lengths(int from, int limit) {
    BitSet lengths = new BitSet();
    lengths.set(0, begin(from));
    for (int at = from; at < limit && currentCount > 0; at++) {
      if (advance(at)) {
        lengths.set(at + 1 - from);
      }
    }
    return lengths;
  }

  /// Runs a backward automaton from `to` down to `from`. Returns, for each of its parts, the
  /// lengths of the texts ending at `to` that match this part and those after it.
  BitSet[] suffixLengths(int from, int to) {
    int[] marks = automaton.marks;
    BitSet[] lengths = new BitSet[marks.length];
    Arrays.setAll(lengths, _ -> new BitSet());
    var _ = begin(to);
    for (int at = to; ; at--) {
      budget.spend(marks.length);
      for (int i = 0; i < marks.length; i++) {
        if (seenAt[marks[i]] == generation) {
          lengths[i].set(to - at);
        }
      }
      if (at == from || currentCount == 0) {
        return lengths;
      }
      var _ = advance(at);
    }
  }

  /// Returns whether a match begins at a position, in the automaton's direction.
  private boolean matchesFrom(int from) {
    int limit = automaton.backward ? 0 : text.length;
    boolean found = begin(from);
    for (int at = from; !found && at != limit && currentCount > 0; at += step) {
      found = advance(at);
    }
    return found;
  }

  /// Starts over at a position; returns whether the empty text is a match there.
  private boolean begin(int at) {
    currentCount = 0;
    generation++;
    return enter(automaton.start, at);
  }

  /// Reads the next character from position `at`; returns whether that completes a match.
  private boolean advance(int at) {
    int[] states = current;
    int count = currentCount;
    int c = text[automaton.backward ? at - 1 : at];
    generation++;
    current = following;
    currentCount = 0;
    following = states;
    boolean accepts = false;
    budget.spend(count + 1);
    for (int i = 0; i < count; i++) {
      Automaton.State state = automaton.states.get(states[i]);
      if (state.set != null && state.set.contains(c)) {
        accepts |= enter(state.next, at + step);
      }
    }
    return accepts;
  }

  /// Adds a state and all that are reached from it without a character.
  private boolean enter(int first, int at) {
    if (seenAt[first] == generation) {
      return false;
    }
    int depth = 0;
    stack[depth++] = first;
    seenAt[first] = generation;
    boolean accepts = false;
    while (depth > 0) {
      int index = stack[--depth];
      Automaton.State state = automaton.states.get(index);
      accepts |= index == automaton.accepting;
      if (state.set != null) {
        current[currentCount++] = index;
      }
      boolean passes = state.condition != null && holds(state, at);
      for (int i = passes ? -1 : 0; i < state.free.size(); i++) {
        int next = i < 0 ? state.next : state.free.get(i);
        if (seenAt[next] != generation) {
          seenAt[next] = generation;
          if (depth == stack.length) {
            stack = Arrays.copyOf(stack, depth * 2);
          }
          stack[depth++] = next;
        }
      }
    }
    budget.spend(1);
    return accepts;
  }

  private boolean holds(Automaton.State state, int at) {
    return switch (Objects.requireNonNull(state.condition)) {
      case Node.Boundary boundary -> Boundaries.holds(boundary, text, at);
      case Node.Look look -> {
        Automaton inner = Objects.requireNonNull(state.look);
        boolean found = new Simulation(inner, text, budget).matchesFrom(at);
        yield found != look.negated();
      }
      default -> throw new IllegalStateException("no condition");
    };
  }
}
