package io.halcyon.core.id;

/// Identifies a node for as long as it keeps its disk. A node that loses its disk gets a new ID.
public record NodeId(long value) implements Comparable<NodeId> {
  public NodeId {
    if (value <= 0) {
      throw new IllegalArgumentException("node id must be positive: " + value);
    }
  }

  @Override
  public int compareTo(NodeId other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return "n" + value;
  }
}
