package io.halcyon.sql.regex;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A nondeterministic finite automaton (Thompson 1968). For a back reference it accepts any text
/// that the group could match. Built once, then immutable.
final class Automaton {
  private static final int STATES_MAX = 100_000;

  final List<State> states = new ArrayList<>();
  final int start;
  final int accepting;
  final boolean backward;

  /// For each part, the state that is reached when it has been read.
  final int[] marks;

  private int referenceDepth;

  /// A state. Its transitions either consume a character or are epsilon transitions.
  static final class State {
    @Nullable CharacterSet set;
    @Nullable Node condition;
    @Nullable Automaton look;
    int next = -1;
    final List<Integer> free = new ArrayList<>(2);
  }

  private Automaton(List<Node> parts, boolean backward) {
    this.backward = backward;
    start = add();
    marks = new int[parts.size()];
    int at = start;
    for (int i = 0; i < marks.length; i++) {
      int index = backward ? marks.length - 1 - i : i;
      at = build(parts.get(index), at);
      marks[index] = at;
    }
    accepting = at;
  }

  static Automaton forward(Node node) {
    return new Automaton(List.of(node), false);
  }

  /// Returns an automaton that reads a sequence of parts from its last character to its first.
  static Automaton backward(List<Node> parts) {
    return new Automaton(parts, true);
  }

  private int add() {
    if (states.size() >= STATES_MAX) {
      throw new SqlError(
          SqlState.INVALID_REGULAR_EXPRESSION,
          "invalid regular expression: regular expression is too complex");
    }
    states.add(new State());
    return states.size() - 1;
  }

  private void link(int from, int to) {
    states.get(from).free.add(to);
  }

  /// Builds the states of a node after state `from`, and returns the final one.
  private int build(Node node, int from) {
    return switch (node) {
      case Node.Empty _ -> after(from);
      case Node.One(CharacterSet set) -> {
        int state = add();
        link(from, state);
        int end = add();
        states.get(state).set = set;
        states.get(state).next = end;
        yield end;
      }
      case Node.Sequence(List<Node> parts) -> {
        int at = from;
        for (Node part : backward ? parts.reversed() : parts) {
          at = build(part, at);
        }
        yield at;
      }
      case Node.Choice(List<Node> branches) -> {
        int end = add();
        for (Node branch : branches) {
          int begin = add();
          link(from, begin);
          link(build(branch, begin), end);
        }
        yield end;
      }
      case Node.Repeat repeat -> repeat(repeat, from);
      case Node.Capture(Node body, _) -> build(body, from);
      case Node.Boundary _, Node.Look _ when referenceDepth > 0 -> after(from);
      case Node.Boundary _ -> condition(node, null, from);
      case Node.Look(Node body, boolean ahead, _) ->
          condition(node, new Automaton(List.of(body), !ahead), from);
      case Node.BackReference(_, Node group) -> {
        referenceDepth++;
        int end = build(group, after(from));
        referenceDepth--;
        yield end;
      }
    };
  }

  /// Adds a state that reads nothing, so that the limit on states also bounds the time to build.
  private int after(int from) {
    int state = add();
    link(from, state);
    return state;
  }

  private int condition(Node node, @Nullable Automaton look, int from) {
    int state = add();
    link(from, state);
    int end = add();
    states.get(state).condition = node;
    states.get(state).look = look;
    states.get(state).next = end;
    return end;
  }

  private int repeat(Node.Repeat repeat, int from) {
    int at = from;
    for (int i = 0; i < repeat.min(); i++) {
      at = build(repeat.body(), at);
    }
    if (repeat.max() < 0) {
      int loop = add();
      link(at, loop);
      link(build(repeat.body(), loop), loop);
      int end = add();
      link(loop, end);
      return end;
    }
    int end = add();
    for (int i = repeat.min(); i < repeat.max(); i++) {
      link(at, end);
      int begin = add();
      link(at, begin);
      at = build(repeat.body(), begin);
    }
    link(at, end);
    return end;
  }
}
