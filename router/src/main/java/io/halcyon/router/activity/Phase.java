package io.halcyon.router.activity;

import java.util.Locale;

/// What a statement spends its time on; at each moment on exactly one of these.
public enum Phase {
  /// Planning, evaluating, pausing before another try, and waiting for the client.
  ROUTER,
  /// Waiting for shards to read rows, or to grant locks that are free.
  READ,
  /// Waiting for other transactions and sessions: see {@link LockKind}.
  LOCK,
  /// Waiting for a commit or a load: logs, disks and the floor.
  WRITE;

  /// Returns its name in logs and on pages.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
