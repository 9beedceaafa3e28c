package io.halcyon.sql.regex;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Supplier;

/// The automata for the parts of one expression, each built when first needed. Thread-safe.
final class PartAutomata {
  /// Nested parts repeat each other's states, so the sum is bounded too.
  private static final int STATES_MAX = 1_000_000;

  private final IdentityHashMap<Object, Automaton> built = new IdentityHashMap<>();
  private int states;

  /// Returns the automaton that reads a part from its start.
  Automaton forward(CapturePlan part) {
    return cached(part, () -> Automaton.forward(part.node()));
  }

  /// Returns the automaton that reads all parts but the first from their end.
  Automaton backward(CapturePlan.Concatenation concatenation) {
    return cached(
        concatenation,
        () ->
            Automaton.backward(
                concatenation.parts().stream().skip(1).map(CapturePlan::node).toList()));
  }

  /// Returns the automaton that reads any number of iterations from their end.
  Automaton backward(CapturePlan.Loop loop) {
    return cached(
        loop,
        () ->
            Automaton.backward(
                List.of(new Node.Repeat(loop.body().node(), 0, -1, Greediness.NONE))));
  }

  private synchronized Automaton cached(Object key, Supplier<Automaton> builder) {
    Automaton automaton = built.get(key);
    if (automaton == null) {
      if (states > STATES_MAX) {
        throw RegexParser.invalid("regular expression is too complex");
      }
      automaton = builder.get();
      states += automaton.states.size();
      built.put(key, automaton);
    }
    return automaton;
  }
}
