package io.halcyon.node.testing;

import io.halcyon.node.replica.state.Lease;

/// A liveness lease under a test's control; valid at first.
public final class FakeLease implements Lease {
  private volatile boolean valid = true;
  private volatile boolean leads = true;

  /// The lease is lost.
  public void lose() {
    valid = false;
  }

  /// The node stays live, but may not serve as a leader.
  public void followOnly() {
    leads = false;
  }

  @Override
  public boolean valid() {
    return valid && leads;
  }

  @Override
  public boolean validForFollower() {
    return valid;
  }
}
