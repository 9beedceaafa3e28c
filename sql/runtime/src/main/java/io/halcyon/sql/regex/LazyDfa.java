package io.halcyon.sql.regex;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tests many texts for a match, and caches the steps of the {@link Simulation} as the transitions
/// of a deterministic automaton (subset construction on demand). It leaves a text to the general
/// test if that has other characters than ASCII or needs too many states. Not thread-safe.
final class LazyDfa implements Predicate<String> {
  private static final int STATES_MAX = 128;
  private static final int NFA_STATES_MAX = 2_000;

  private final Automaton automaton;
  private final Predicate<String> general;
  private final Map<BitSet, State> states = new HashMap<>();
  private final State matched = new State(new BitSet());
  private final State start;

  private static final class State {
    final BitSet members;
    // By character. The second half is for the last character of a text, after which `$` holds.
    final @Nullable State[] next = new State[2 * CharacterSet.ASCII_END];

    State(BitSet members) {
      this.members = members;
    }
  }

  LazyDfa(Automaton automaton, Predicate<String> general) {
    this.automaton = automaton;
    this.general = general;
    start = state(Simulation.startOfSearch(automaton));
  }

  /// Returns whether a step depends only on the character and on whether the text ends with it.
  static boolean supports(Automaton automaton) {
    return automaton.states.size() <= NFA_STATES_MAX
        && automaton.states.stream()
            .allMatch(each ->
                each.condition == null
                    || (each.condition instanceof Node.Boundary(var kind, _)
                        && (kind == Node.Boundary.Kind.TEXT_START
                            || kind == Node.Boundary.Kind.TEXT_END)));
  }

  /// @param members null after a match
  private State state(@Nullable BitSet members) {
    return members == null ? matched : states.computeIfAbsent(members, State::new);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // states are interned
  public boolean test(String text) {
    if (text.isEmpty()) {
      return general.test(text);
    }
    State state = start;
    for (int at = 0; at < text.length() && state != matched; at++) {
      char c = text.charAt(at);
      if (c >= CharacterSet.ASCII_END) {
        return general.test(text);
      }
      boolean last = at == text.length() - 1;
      int index = last ? CharacterSet.ASCII_END + c : c;
      State next = state.next[index];
      if (next == null) {
        if (states.size() >= STATES_MAX) {
          return general.test(text);
        }
        next = state(Simulation.stepOfSearch(automaton, state.members, c, last));
        state.next[index] = next;
      }
      state = next;
    }
    return state == matched;
  }
}
