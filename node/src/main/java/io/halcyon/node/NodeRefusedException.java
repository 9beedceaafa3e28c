package io.halcyon.node;

import java.io.IOException;

/// The cluster has refused a new node permanently. The message says all that an operator needs, so
/// it is logged without a stack trace.
public final class NodeRefusedException extends IOException {
  private static final long serialVersionUID = 1L;

  NodeRefusedException(String reason) {
    super("the cluster refuses this node: " + reason);
  }
}
