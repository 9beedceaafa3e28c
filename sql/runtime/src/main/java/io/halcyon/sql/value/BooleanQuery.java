package io.halcyon.sql.value;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// A value of type `ltxtquery` or `query_int`: operands combined with `!`, `&` and `|`. Nothing
/// recurses over it, so it may nest to any depth.
///
/// @param postfix the operands, which are {@link LabelPattern}s or integers, and the {@link
///   Connective}s in postfix order
public record BooleanQuery(List<Object> postfix) implements ParsedQuery {
  /// The operators, by ascending precedence.
  public enum Connective {
    OR,
    AND,
    NOT
  }

  public BooleanQuery {
    postfix = List.copyOf(postfix);
  }

  @Override
  public int nodes() {
    return postfix.size();
  }

  /// Computes a result from those of the operands.
  public <R> R fold(
      Function<Object, R> operand,
      UnaryOperator<R> not,
      BinaryOperator<R> and,
      BinaryOperator<R> or) {
    List<R> stack = new ArrayList<>();
    for (Object item : postfix) {
      if (item instanceof Connective connective) {
        R right = stack.removeLast();
        stack.add(
            switch (connective) {
              case NOT -> not.apply(right);
              case AND -> and.apply(stack.removeLast(), right);
              case OR -> or.apply(stack.removeLast(), right);
            });
      } else {
        stack.add(operand.apply(item));
      }
    }
    return stack.getFirst();
  }

  public boolean holds(Predicate<Object> isPresent) {
    return this.<Boolean>fold(
        isPresent::test, truth -> !truth, Boolean::logicalAnd, Boolean::logicalOr);
  }

  /// A part of the text: strings and other fragments.
  private static final class Fragment {
    private final int operands;
    private final boolean disjunction;
    private final List<Object> parts;

    Fragment(int operands, boolean disjunction, Object... parts) {
      this.operands = operands;
      this.disjunction = disjunction;
      this.parts = List.of(parts);
    }

    Fragment enclosedIf(boolean needed) {
      return needed ? new Fragment(operands, false, "( ", this, " )") : this;
    }

    Fragment joined(String symbol, Fragment right) {
      return new Fragment(
          2,
          symbol.contains("|"),
          enclosedIf(disjunction),
          symbol,
          right.enclosedIf(right.disjunction));
    }
  }

  @Override
  public String toString() {
    Deque<Object> pending = new ArrayDeque<>();
    pending.push(
        this.<Fragment>fold(
            operand -> new Fragment(0, false, operand),
            inner -> new Fragment(1, false, "!", inner.enclosedIf(inner.operands > 0)),
            (left, right) -> left.joined(" & ", right),
            (left, right) -> left.joined(" | ", right)));
    StringBuilder text = new StringBuilder();
    while (!pending.isEmpty()) {
      Object next = pending.pop();
      if (next instanceof Fragment fragment) {
        fragment.parts.reversed().forEach(pending::push);
      } else {
        text.append(next);
      }
    }
    return text.toString();
  }
}
