package io.halcyon.client;

/// A lock that was acquired, or an election that was won. It is lost with its lease. Thread-safe.
public final class HeldLock implements AutoCloseable {
  private final Locks locks;
  private final long lease;
  private final Fence fence;

  HeldLock(Locks locks, long lease, Fence fence) {
    this.locks = locks;
    this.lease = lease;
    this.fence = fence;
  }

  /// Returns what to condition writes on.
  public Fence fence() {
    return fence;
  }

  /// Publishes another value; the token stays.
  ///
  /// @throws HalcyonException with `WrongValue` if the lock is lost
  public void proclaim(String value) {
    locks.proclaim(fence, value);
  }

  /// Releases the lock, or resigns; nothing happens if it is lost or the client is closed.
  @Override
  public void close() {
    if (!locks.isClientClosed()) {
      locks.release(fence.name(), lease, fence.token());
    }
  }
}
