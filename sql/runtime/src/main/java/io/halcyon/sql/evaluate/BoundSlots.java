package io.halcyon.sql.evaluate;

/// The nodes that one execution has put into the slots of an {@link ExpressionTemplate}. Immutable.
public final class BoundSlots {
  static final BoundSlots NONE = new BoundSlots(new Node[0]);

  private final Node[] nodes;

  BoundSlots(Node[] nodes) {
    this.nodes = nodes;
  }

  Node get(int slot) {
    return nodes[slot];
  }
}
