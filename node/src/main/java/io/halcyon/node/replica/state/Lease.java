package io.halcyon.node.replica.state;

import io.halcyon.core.failure.Failure;

/// The node's right to serve. A leader needs the timestamp lease (C4), and a follower the liveness
/// lease (C3). Thread-safe.
public interface Lease {
  /// Returns whether a leader may begin an operation now. It takes its timestamp afterwards.
  boolean valid();

  /// Returns whether a follower may begin a read at a closed timestamp now. This is the liveness
  /// lease, which also keeps the view of the cluster fresh.
  default boolean validForFollower() {
    return valid();
  }

  /// Returns the failure for an operation that a leader cannot begin.
  default Failure refusal() {
    return new Failure.Unavailable("the node holds no liveness lease at the moment");
  }
}
