package io.halcyon.client;

/// An acquired lock, or the leadership of an election. It is released when its lease ends.
/// Thread-safe.
public final class HeldLock implements AutoCloseable {
  private final Locks locks;
  private final long lease;
  private final Fence fence;

  HeldLock(Locks locks, long lease, Fence fence) {
    this.locks = locks;
    this.lease = lease;
    this.fence = fence;
  }

  /// Returns the fence that makes a write conditional on holding this lock.
  public Fence fence() {
    return fence;
  }

  /// Publishes a new value. The fencing token does not change.
  ///
  /// @throws HalcyonException with `WrongValue` if the lock is no longer held
  public void proclaim(String value) {
    locks.proclaim(fence, value);
  }

  /// Releases the lock or resigns the leadership. Does nothing if the lock is no longer held or the
  /// client is closed.
  @Override
  public void close() {
    if (!locks.isClientClosed()) {
      locks.release(fence.name(), lease, fence.token());
    }
  }
}
