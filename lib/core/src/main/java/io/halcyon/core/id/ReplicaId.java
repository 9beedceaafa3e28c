package io.halcyon.core.id;

/// Identifies one replica of a shard for its lifetime. A replica rebuilt from scratch gets a new
/// generation, because it has lost its Raft votes.
public record ReplicaId(NodeId node, int generation) {
  public ReplicaId {
    if (generation <= 0) {
      throw new IllegalArgumentException("generation must be positive: " + generation);
    }
  }

  /// Returns the form used as Raft peer id, for instance `n3.1`.
  @Override
  public String toString() {
    return node + "." + generation;
  }

  /// Parses the format of {@link #toString}.
  public static ReplicaId parse(String text) {
    int dot = text.indexOf('.');
    if (dot < 2 || text.charAt(0) != 'n') {
      throw new IllegalArgumentException("not a replica id: " + text);
    }
    return new ReplicaId(
        new NodeId(Long.parseLong(text.substring(1, dot))),
        Integer.parseInt(text.substring(dot + 1)));
  }
}
