package io.halcyon.sql.evaluate;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// An expression compiled once for all executions of its statement. It has a *slot* for each part
/// that constant folding would evaluate, and for each node that caches values. An execution fills
/// the slots, so the template holds no value of any execution. Immutable once constructed.
final class ExpressionTemplate {
  private static final ExecutorState.Kind<BoundExpression, Optional<ExpressionTemplate>> KIND =
      new ExecutorState.Kind<>(expression -> ExecutorState.nodes(List.of(expression)));

  /// Creates the node of a slot for one execution.
  interface Slot {
    /// @param earlier the nodes of the slots before this one
    Node fill(BoundSlots earlier, EvaluationContext context);
  }

  /// Stands for the node in a slot.
  record SlotNode(int slot) implements Node {
    @Override
    public Vector evaluate(Batch batch, EvaluationContext context) {
      return context.slots().get(slot).evaluate(batch, context);
    }
  }

  private final int width;
  private final List<Slot> slots = new ArrayList<>();
  private final Node root;

  private ExpressionTemplate(BoundExpression expression, int width) {
    this.width = width;
    this.root = Compiler.forTemplate(width, slots).compile(expression);
  }

  /// Returns an expression for one execution. Returns null if the caller has to fold and compile
  /// it: the statement keeps no template for it, or a constant part fails, which is an error only
  /// if folding reaches that part.
  static @Nullable CompiledExpression instantiate(
      BoundExpression expression, int width, EvaluationContext context) {
    if (expression instanceof BoundExpression.Leaf) {
      return null;
    }
    Optional<ExpressionTemplate> kept =
        context.executorState().find(KIND, expression, _ -> compile(expression, width));
    if (kept == null || kept.isEmpty() || kept.get().width != width) {
      return null;
    }
    try {
      return kept.get().fill(expression, context);
    } catch (SqlError _) {
      return null;
    }
  }

  private static Optional<ExpressionTemplate> compile(BoundExpression expression, int width) {
    try {
      return Optional.of(new ExpressionTemplate(expression, width));
    } catch (SqlError _) {
      // Folding may remove the call of an unimplemented function.
      return Optional.empty();
    }
  }

  private CompiledExpression fill(BoundExpression expression, EvaluationContext context) {
    Node[] nodes = new Node[slots.size()];
    BoundSlots filled = new BoundSlots(nodes);
    for (int i = 0; i < nodes.length; i++) {
      nodes[i] = slots.get(i).fill(filled, context);
    }
    return new CompiledExpression(
        resolve(root, filled), expression, nodes.length == 0 ? null : filled);
  }

  /// Returns the node that a node stands for.
  static Node resolve(Node node, BoundSlots filled) {
    return node instanceof SlotNode(int slot) ? filled.get(slot) : node;
  }
}
