package io.halcyon.node.testing;

import io.halcyon.node.replica.state.Lease;
import java.util.concurrent.atomic.AtomicLong;

/// A liveness lease under a test's control; valid at first.
public final class FakeLease implements Lease {
  private volatile boolean valid = true;
  private volatile boolean leads = true;
  private final AtomicLong session = new AtomicLong(1);

  /// The lease is lost.
  public void lose() {
    valid = false;
  }

  /// The node stays live, but may not serve as a leader.
  public void followOnly() {
    leads = false;
  }

  /// A lease is granted after a gap: a new session.
  public void regain() {
    session.incrementAndGet();
    valid = true;
  }

  @Override
  public boolean valid() {
    return valid && leads;
  }

  @Override
  public boolean validForFollower() {
    return valid;
  }

  @Override
  public long session() {
    return session.get();
  }
}
