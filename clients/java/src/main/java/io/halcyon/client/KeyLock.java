package io.halcyon.client;

/// How keys are locked in a transaction.
public record KeyLock(Mode mode, IfHeld ifHeld) {
  /// An exclusive lock that waits for other holders, like `SELECT FOR UPDATE`.
  public static final KeyLock FOR_UPDATE = new KeyLock(Mode.EXCLUSIVE, IfHeld.WAIT);

  /// A shared lock that waits for exclusive holders, like `SELECT FOR SHARE`.
  public static final KeyLock FOR_SHARE = new KeyLock(Mode.SHARED, IfHeld.WAIT);

  public enum Mode {
    EXCLUSIVE,
    SHARED
  }

  /// What to do when another transaction holds a lock.
  public enum IfHeld {
    /// Wait in a fair queue.
    WAIT,
    /// Fail the statement with `LockNotAvailable`. The transaction stays open.
    NOWAIT,
    /// Skip the key.
    SKIP_LOCKED
  }

  public KeyLock nowait() {
    return new KeyLock(mode, IfHeld.NOWAIT);
  }

  public KeyLock skipLocked() {
    return new KeyLock(mode, IfHeld.SKIP_LOCKED);
  }
}
